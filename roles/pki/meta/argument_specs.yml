---
argument_specs:
  main:
    short_description: Create an internal certificate authority (CA) and issue a TLS certificate to each host
    description:
      - >-
        Creates an internal certificate authority (CA) and stores it in the platform's state directory on the controller. Issues each host a
        certificate for all its names and addresses. A host's private key is generated on the host and never leaves it.
      - A certificate is renewed before it expires, when the host's names change, and when the CA changes. The scripts in C(reload.d) then reload the
        services without a restart.
    options:
      pki_state_directory: &pki_state_directory
        description: Directory on the controller for the CA's key and certificate. Protect it and back it up, because the key can issue certificates.
        type: path
        default: "{{ platform_state_directory }}/pki"
      pki_ca_passphrase: &pki_ca_passphrase
        description: Passphrase of the CA's private key (secret).
        type: str
        required: true
      pki_ca_common_name: &pki_ca_common_name
        description: Common name (CN) of the CA certificate.
        type: str
        default: "{{ platform_name }} internal CA"
      pki_ca_validity_days: &pki_ca_validity_days
        description: Validity of the CA certificate, in days.
        type: int
        default: 3650
      pki_certificate_validity_days: &pki_certificate_validity_days
        description: Validity of a host certificate, in days.
        type: int
        default: 365
      pki_renew_before_days: &pki_renew_before_days
        description: Renew a host certificate when it expires in fewer than this many days.
        type: int
        default: 60
      pki_renew_automatically: &pki_renew_automatically
        description: >-
          Whether the host gets all future certificates for its key, which a timer installs in turn. Off on hosts with Qdrant or Neo4j Enterprise.
        type: bool
        default: "{{ not (__pki_needs_restart or pki_valid_until_ca_expires | bool) }}"
      pki_valid_until_ca_expires: &pki_valid_until_ca_expires
        description: >-
          Whether the host's certificate lasts as long as the CA, instead of O(pki_certificate_validity_days). On by default where a service needs a
          restart to load a certificate (Qdrant and Neo4j Enterprise), unless the host is also a load balancer or serves a web interface.
        type: bool
        default: "{{ __pki_needs_restart and not __pki_serves_clients }}"
      pki_reissue_before: &pki_reissue_before
        description: Renew certificates that were issued before this timestamp, in seconds since the epoch. Set by C(sutazai.platform.rotate_secrets).
        type: int
        default: 0
      pki_directory: &pki_directory
        description: Directory on the hosts for C(ca.crt), C(host.crt), C(host.key) and C(reload.d).
        type: path
        default: "{{ platform_tls_directory | default('/etc/sutazai/pki') }}"
      pki_group: &pki_group
        description: System group that may read the host's key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      pki_group_services: &pki_group_services
        description: Mapping from inventory group to the Consul service names to include in the certificates of its hosts.
        type: dict
        default: "{{ groups | sutazai.platform.certificate_names }}"
      pki_edge_names: &pki_edge_names
        description: >-
          Additional DNS names and IP addresses for the certificates of the group C(load_balancers), for example for an external load balancer or a
          round-robin DNS record.
        type: list
        elements: str
        default: []
      pki_subject_alt_names: &pki_subject_alt_names
        description: Subject alternative names (SANs) of the host's certificate, as C(DNS:name) or C(IP:address).
        type: list
        elements: str
        default: "{{ __pki_host_names + __pki_service_names + __pki_edge_names }}"
      pki_replace_ca: &pki_replace_ca
        description: >-
          Consent to replace the hosts' CA if the controller does not have it. Pass the code from the error message. The replacement interrupts all
          TLS clients.
        type: str
        default: ""
      pki_replace_keys: &pki_replace_keys
        description: >-
          Consent to deploy a value of C(platform_identity_keys) or C(platform_applications_key) that lacks the hosts' key. Pass the codes from the
          error message. The replacement interrupts requests. Another code lets the signing key change while the agents of a host cannot be read.
        type: str
        default: ""
  check_keys:
    short_description: Check that the controller has the keys that the hosts use
    description: >-
      Compares the CA, C(identity.keys) and C(applications.key) with all reachable hosts of the platform, including hosts outside the play. Changes
      no host. The entry points that create a CA or issue a certificate run this check first.
    options:
      pki_state_directory: *pki_state_directory
      pki_directory: *pki_directory
      pki_replace_ca: *pki_replace_ca
      pki_replace_keys: *pki_replace_keys
  verify:
    short_description: Check that the host's certificate is signed by the platform's CA and does not expire soon
    description: >-
      Checks that the host's certificate is signed by the platform's CA and does not expire soon. Reads C(host.crt) and C(ca.crt) on the host. Changes
      nothing.
    options:
      pki_directory: *pki_directory
      pki_renew_before_days: *pki_renew_before_days
  rotate_authority:
    short_description: Run one step of a CA rotation
    description:
      - >-
        Runs one step of a CA rotation. Runs on the controller, in one play for all hosts. Follow it with C(rotate_trust) or C(rotate) in the same
        run, one host at a time.
      - The files in O(pki_state_directory) record the progress, so it is safe to repeat an interrupted run. While C(next-ca.crt) or
        C(previous-ca.crt) exists, every run of the role adds it to the hosts' trusted CAs.
    options:
      pki_rotate_step:
        description:
          - >-
            The step of the CA rotation to run. V(keep) starts no new step. V(begin) creates C(next-ca.crt), unless the current CA was created after
            O(pki_reissue_before).
          - V(switch) makes the new CA the signing CA. V(end) removes the previous CA from the trusted CAs.
        type: str
        choices: [keep, begin, switch, end]
        default: keep
      pki_state_directory: *pki_state_directory
      pki_ca_passphrase: *pki_ca_passphrase
      pki_ca_common_name: *pki_ca_common_name
      pki_ca_validity_days: *pki_ca_validity_days
      pki_reissue_before: *pki_reissue_before
  rotate_trust:
    short_description: Install the trusted CA certificates during a CA rotation
    description: >-
      Installs the trusted CA certificates during a CA rotation. Run on one host at a time. The scripts in C(reload.d) reload the services without a
      restart.
    options:
      pki_state_directory: *pki_state_directory
      pki_directory: *pki_directory
      pki_group: *pki_group
  rotate:
    short_description: Rotate the host's certificate and key if they are too old or from another CA
    description: >-
      Rotates the host's certificate and key if they are too old or from another CA. Run on one host at a time. The scripts in C(reload.d) reload the
      services without a restart.
    options:
      pki_state_directory: *pki_state_directory
      pki_ca_passphrase: *pki_ca_passphrase
      pki_certificate_validity_days: *pki_certificate_validity_days
      pki_renew_before_days: *pki_renew_before_days
      pki_renew_automatically: *pki_renew_automatically
      pki_valid_until_ca_expires: *pki_valid_until_ca_expires
      pki_reissue_before: *pki_reissue_before
      pki_directory: *pki_directory
      pki_group: *pki_group
      pki_group_services: *pki_group_services
      pki_edge_names: *pki_edge_names
      pki_subject_alt_names: *pki_subject_alt_names
