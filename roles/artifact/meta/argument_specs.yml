---
argument_specs:
  main:
    short_description: Install a third-party binary from a verified file
    description:
      - >-
        Installs a third-party binary from a file. The file in C(artifact_directory) is used if it exists. Otherwise the file comes from the first
        configured source, in this order: bundle, mirror, URL. The file is always verified against its SHA-256.
      - Extracts the file to C(/opt/sutazai/<name>/<version>/), then atomically links C(artifact_destination) to the binary. Restarts no services.
    options:
      artifact_name:
        type: str
        required: true
        description: Name of the artifact.
      artifact_version:
        type: str
        required: true
        description: Version of the artifact. Each version is installed in a separate directory.
      artifact_sha256:
        type: str
        default: ""
        description: >-
          SHA-256 of the file, 64 hexadecimal digits with or without the prefix C(sha256:). Not needed with C(artifact_build) or
          C(artifact_checksum_url).
      artifact_destination:
        type: path
        required: true
        description: Path of the link to the binary, such as C(/usr/local/bin/consul).
      artifact_file:
        type: str
        description: Name of the file in C(artifact_directory), on the mirror and in the bundle. Defaults to the last part of C(artifact_url).
      artifact_member:
        type: str
        default: ""
        description: Path of the binary inside the zip or tar archive. Leave empty if the file is the binary itself.
      artifact_url:
        type: str
        default: ""
        description: The publisher's download URL of the file.
      artifact_mirror:
        type: str
        description: Base URL of a mirror that serves artifacts by file name. Empty means none. Defaults to C(platform_artifact_mirror).
      artifact_bundle: &artifact_bundle
        type: str
        description: Path on the controller of a bundle created by C(sutazai.platform.bundle). Empty means none. Defaults to C(platform_artifact_bundle).
      artifact_directory:
        type: str
        description: Directory on the controller that is searched for the file first. Empty means none. Defaults to C(platform_artifact_directory).
      artifact_build:
        type: str
        default: ""
        description: >-
          Name of the artifact to build from the collection's own source. One of C(runtime-debian-12), C(runtime-debian-13) or C(agent-image). Empty
          means that the file is not built.
      artifact_build_directory:
        type: str
        description: >-
          Directory on the controller that stores builds. Defaults to C(platform_build_directory), or to C(builds) in C(platform_state_directory).
      artifact_reuse_builds:
        type: bool
        description: >-
          Whether hosts keep a deployed build of the same source, even if the controller has another build or none. Defaults to true if the state
          directory is inside the inventory.
      artifact_build_hosts:
        type: list
        elements: str
        default: []
        description: With C(artifact_reuse_builds), the trusted hosts from which the controller copies the agent image for a host that lacks it.
      artifact_checksum_url:
        type: str
        default: ""
        description: >-
          HTTPS URL of the publisher's checksum file, or of a release in GitHub's API. If C(artifact_sha256) is empty, the controller reads the
          checksum from this URL on first use and pins it.
      artifact_checksum_directory:
        type: str
        description: Directory on the controller that stores pinned checksums. Defaults to C(checksums) in C(platform_state_directory).
      artifact_proxy:
        type: str
        description: URL of the HTTP proxy for downloads. Empty means none. Defaults to C(platform_download_proxy).
      artifact_no_proxy:
        type: list
        elements: str
        description: Host names and domains that bypass the proxy. Defaults to C(platform_download_no_proxy).
      artifact_switch:
        type: bool
        default: true
        description: >-
          Whether to point C(artifact_destination) to this version. If false, the version is only extracted, and the current version stays in use.
      artifact_keep_versions:
        type: int
        default: 2
        description: Number of installed versions to keep, including this version.
      artifact_timeout_seconds:
        type: int
        default: 60
        description: Timeout for each response from the download server, in seconds.
  packages:
    short_description: Configure apt to use the bundle, or restore the host's apt sources
    description:
      - >-
        Configures apt to install from the offline bundle. Extracts the bundle's packages for the host's Debian release and makes them apt's only
        source. The host's own sources stay unchanged but are not used.
      - If no bundle is set, configures apt to use the host's own sources again.
    options:
      artifact_bundle: *artifact_bundle
