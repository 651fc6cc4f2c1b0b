"""One QEMU virtual machine, for the parts of the roles that need a kernel of their own.

The guest is emulated in software and has no outbound network. Only its SSH port is forwarded, from the loopback
address. The disk image is cached, and each machine writes to an overlay.
"""

from __future__ import annotations

import hashlib
import shutil
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from lab import aptsources, image, packages
from lab.command import output, run, start, succeeds
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings

RELEASE = "trixie"
ADDRESS = "10.0.2.15"
TIMEOUT_SECONDS = 1200
# The large packages of the roles are included, because dpkg is slow under emulation.
PACKAGES = (
    "linux-image-cloud-amd64,initramfs-tools,zstd,udev,kmod,e2fsprogs,systemd-timesyncd,busybox-static,"
    "python3-cryptography,docker.io,docker-cli,dnsmasq-base,redis-tools,python3-redis,"
    "patroni,python3-consul,python3-psycopg,python3-psycopg2,postgresql"
)
# The guest's only package source, with the packages whose installation is tested.
REPOSITORY = r"""
set -eu
(
mkdir -p "$1/srv/packages/partial"
cd "$1/srv/packages"
APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install --yes --download-only -o "Dir::Cache::archives=$PWD" apparmor chrony dnsmasq
for package in *.deb; do
    sum=$(sha256sum "$package" | cut -d ' ' -f 1)
    mv "$package" "$sum.deb"
    dpkg-deb --field "$sum.deb"
    printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' "$sum" "$(stat -c %s "$sum.deb")" "$sum"
done > Packages
)
"""
CUSTOMIZE = rf"""
cd "$root"
echo 'deb [trusted=yes] file:/srv/packages ./' > etc/apt/sources.list
rm etc/dpkg/dpkg.cfg.d/lab
rm -rf etc/postgresql/* var/lib/postgresql/*
chroot . apt-get update
echo vm > etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 vm\n' > etc/hosts
printf '[Match]\nName=eth0\n[Network]\nAddress={ADDRESS}/24\nGateway=10.0.2.2\nLinkLocalAddressing=no\n' > etc/systemd/network/eth0.network
printf '[Time]\nFallbackNTP=\n' > etc/systemd/timesyncd.conf
echo 'LoginGraceTime 0' > etc/ssh/sshd_config.d/lab.conf
chroot . systemctl enable systemd-networkd
chroot . systemctl disable docker.service docker.socket containerd patroni postgresql
ssh-keygen -q -t ed25519 -N '' -f etc/ssh/ssh_host_ed25519_key
"""
KERNEL_ARGUMENTS = (
    "root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off no_timer_check cryptomgr.notests "
    "systemd.condition_first_boot=0 systemd.service_watchdogs=0 "
    f"systemd.default_timeout_start_sec={TIMEOUT_SECONDS}"
)


def ensure_image(console: Console, settings: Settings) -> Path:
    """Return the cached directory with the disk, the kernel and the SSH keys. Build it if it is missing."""
    mirrors = aptsources.discover(settings.debian_mirror, settings.security_mirror)
    script = REPOSITORY + image.CUSTOMIZE + CUSTOMIZE
    key = hashlib.sha256((image.recipe(RELEASE, mirrors, []) + PACKAGES + script).encode()).hexdigest()[:12]
    cached = settings.cache / "images" / f"vm-{key}"
    if cached.exists():
        return cached
    for program, package in (("mmdebstrap", "mmdebstrap"), ("mkfs.ext4", "e2fsprogs")):
        packages.require(console, program, package, way_out=f"Install {package} manually.")
    cached.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cached.parent) as scratch:
        root, built, hook = (Path(scratch, name) for name in ("root", "built", "customize"))
        built.mkdir()
        hook.write_text(script, encoding="utf-8")
        arguments = image.mmdebstrap_arguments(RELEASE, mirrors, aptsources.proxy(), built, hook, root)
        arguments.insert(1, f"--include={PACKAGES}")
        run(console, arguments, failure="Building the virtual machine's image failed.")
        output(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(built / "key")])
        shutil.copy(built / "key.pub", root / "home/deploy/.ssh/authorized_keys")
        host_key = (root / "etc/ssh/ssh_host_ed25519_key.pub").read_text(encoding="utf-8")
        (built / "known_hosts").write_text(f"vm {host_key}", encoding="utf-8")
        for name in ("vmlinuz", "initrd.img"):
            shutil.copy(max(root.glob(f"boot/{name}-*")), built / name)
        run(console, ["mkfs.ext4", "-q", "-d", str(root), str(built / "disk"), "8G"], failure="mkfs.ext4 failed.")
        for old in cached.parent.glob("vm-*"):
            shutil.rmtree(old)
        built.rename(cached)
    return cached


class Machine:
    """A guest with the login user `deploy`. QEMU exits when the guest reboots or is reset."""

    def __init__(self, console: Console, cached: Path, directory: Path) -> None:
        for program, package in (("qemu-system-x86_64", "qemu-system-x86"), ("qemu-img", "qemu-utils")):
            packages.require(console, program, package, way_out=f"Install {package} manually.")
        self.cached = cached
        self.directory = directory
        self.serial_log = directory / "serial.log"
        self.process: subprocess.Popen[bytes] | None = None
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.port: int = listener.getsockname()[1]
        self.ssh_options = [
            *("-F", "none", f"-oIdentityFile={cached}/key", "-oIdentitiesOnly=yes", "-oBatchMode=yes"),
            *(f"-oUserKnownHostsFile={cached}/known_hosts", "-oHostKeyAlias=vm", "-oKexAlgorithms=curve25519-sha256"),
        ]
        self.ssh = ["ssh", *self.ssh_options, "-p", str(self.port), "deploy@127.0.0.1"]
        output(["qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", f"{cached}/disk", f"{directory}/disk"])

    @property
    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def boot(self) -> None:
        """Start the guest unless it is running, and wait for SSH."""
        if self.running:
            return
        self.cut_power()
        self.process = start(
            [
                *("qemu-system-x86_64", "-accel", "tcg", "-m", "2048", "-nodefaults", "-display", "none", "-no-reboot"),
                *("-kernel", f"{self.cached}/vmlinuz", "-initrd", f"{self.cached}/initrd.img"),
                *("-append", KERNEL_ARGUMENTS, "-serial", f"file:{self.serial_log}", "-device", "virtio-rng-pci"),
                *("-drive", f"file={self.directory}/disk,if=virtio,format=qcow2"),
                *("-nic", f"user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:{self.port}-{ADDRESS}:22"),
            ]
        )
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not succeeds([*self.ssh, "true"]):
            if not self.running or time.monotonic() > deadline:
                raise LabError(f"The virtual machine did not start. {self.cut_power()}", f"Read {self.serial_log}.")
            time.sleep(2)

    def cut_power(self) -> str:
        """Kill QEMU, which discards the guest's page cache. Return QEMU's output."""
        process, self.process = self.process, None
        if process is None:
            return ""
        process.kill()
        return process.communicate()[0].decode(errors="replace")

    def shell(self, script: str) -> str:
        """Run a shell script as root in the guest, and return its output."""
        result = subprocess.run(
            [*self.ssh, "sudo sh -e"],
            input=script,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        if result.returncode:
            raise LabError(f"`{script}` failed in the virtual machine: {result.stdout}{result.stderr}")
        return result.stdout.strip()
