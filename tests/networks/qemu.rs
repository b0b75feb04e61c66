//! Runs cases on Debian's kernel, in a QEMU guest that has no network card.
//!
//! The guest's only file system is an initramfs with this test program, `spot` and a few tools of
//! this machine. It reports each result as a line of JSON on its second serial port.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::namespaces::output_of;
use crate::{Case, home, open_vswitch};

/// The first argument of this program in the guest. The names of the cases follow it.
const GUEST_FLAG: &str = "--in-guest";
/// Where `tests/install-tools networks` unpacks the kernel.
const KERNEL_DIRECTORY: &str = "target/debian-kernel";
const MODULES: [&str; 5] = ["veth", "bridge", "8021q", "bonding", "openvswitch"];
const TOOLS: &[&str] = &[
    "sh",
    "mount",
    "insmod",
    "ip",
    "bridge",
    "setpriv",
    "ovsdb-tool",
    "ovsdb-server",
    "ovs-vswitchd",
    "ovs-vsctl",
];
const TIME_LIMIT: &str = "30m";

pub struct Report {
    results: BTreeMap<String, Result<(), String>>,
    console: String,
}

impl Report {
    pub fn result_of(&self, case: Case) -> Result<(), String> {
        self.results
            .get(&case.name())
            .cloned()
            .unwrap_or_else(|| Err(format!("no result from QEMU; its console:\n{}", self.console)))
    }
}

pub fn is_guest() -> bool {
    std::env::args().nth(1).is_some_and(|argument| argument == GUEST_FLAG)
}

pub fn run_as_guest() -> Result<()> {
    for case in Case::all().filter(|case| std::env::args().any(|name| name == case.name())) {
        // A panic leaves no result, so the console is shown, which has its message.
        if let Ok(result) = std::panic::catch_unwind(|| case.run()) {
            println!("{}", serde_json::to_string(&(case.name(), result))?);
        }
    }
    Ok(nix::sys::termios::tcdrain(std::io::stdout())?)
}

/// Boots the guest once for all these cases.
pub fn run(cases: &[Case]) -> Result<Report> {
    ensure!(
        cfg!(target_arch = "x86_64"),
        "this kernel lacks VLANs, bonds or Open vSwitch, and the QEMU guest needs an x86-64 machine"
    );
    let kernel = Kernel::find()?;
    let directory = tempfile::tempdir()?;
    write_initramfs(&directory.path().join("initramfs"), &kernel, cases)?;

    eprintln!("running {} cases on Linux {} under QEMU", cases.len(), kernel.version);
    let qemu = Command::new("timeout")
        .args(["--foreground", TIME_LIMIT, "qemu-system-x86_64"])
        .args(["-nodefaults", "-nic", "none", "-display", "none", "-m", "1G"])
        // Inside a virtual machine, KVM may be offered and then hang.
        .args(["-accel", "tcg", "-cpu", "qemu64,+rdrand"])
        .args(["-serial", "stdio", "-serial", "file:results"])
        // The kernel panics when its init ends, and QEMU then exits instead of rebooting.
        .args([
            "-no-reboot",
            "-append",
            "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check",
        ])
        .args(["-initrd", "initramfs", "-kernel"])
        .arg(kernel.root.join(format!("boot/vmlinuz-{}", kernel.version)))
        .current_dir(&directory)
        .output()?;

    let console = String::from_utf8_lossy(&[qemu.stderr, qemu.stdout].concat()).into_owned();
    let results = fs::read_to_string(directory.path().join("results"))
        .with_context(|| format!("QEMU did not start: {console}"))?
        .lines()
        .map(serde_json::from_str)
        .collect::<Result<_, _>>()?;
    Ok(Report { results, console })
}

struct Kernel {
    root: PathBuf,
    version: String,
}

impl Kernel {
    fn find() -> Result<Kernel> {
        let root = spot_testkit::root().join(KERNEL_DIRECTORY);
        let version = fs::read_to_string(root.join("version"))
            .context("Debian's kernel is missing; on Debian, run tests/install-tools networks")?;
        Ok(Kernel { root, version: version.trim().to_owned() })
    }

    /// The files of the modules and of their dependencies, in the order in which they are loaded.
    fn modules(&self) -> Result<Vec<PathBuf>> {
        let commands = output_of(
            Command::new("modprobe")
                .args(["--config=/dev/null", "--show-depends", "--all"])
                .args(["--set-version", &self.version, "--dirname"])
                .arg(&self.root)
                .args(MODULES),
        )?;

        let mut seen = BTreeSet::new();
        Ok(commands
            .lines()
            .filter_map(|line| line.trim().strip_prefix("insmod "))
            .filter(|file| seen.insert(*file))
            .map(PathBuf::from)
            .collect())
    }
}

fn write_initramfs(archive: &Path, kernel: &Kernel, cases: &[Case]) -> Result<()> {
    let root = Staging(archive.with_extension("root"));
    for directory in ["dev", "proc", "run", "sys", "tmp"] {
        fs::create_dir_all(root.0.join(directory))?;
    }

    root.add_program(&std::env::current_exe()?, "bin/networks")?;
    root.add_program(Path::new(home::PROGRAM), home::PROGRAM)?;
    for tool in TOOLS {
        root.add_program(&find_tool(tool)?, &format!("bin/{tool}"))?;
    }
    root.add_file(Path::new(open_vswitch::SCHEMA), open_vswitch::SCHEMA)?;
    for (position, module) in kernel.modules()?.iter().enumerate() {
        let name = module.file_name().unwrap_or_default().display();
        root.add_file(module, &format!("modules/{position:02}-{name}"))?;
    }

    let init = root.0.join("init");
    fs::write(&init, init_script(cases))?;
    fs::set_permissions(&init, Permissions::from_mode(0o755))?;

    output_of(
        Command::new("sh")
            .args(["-c", "find . | cpio --create --format=newc --dereference"])
            .current_dir(&root.0)
            .stdout(File::create(archive)?),
    )?;
    Ok(())
}

fn init_script(cases: &[Case]) -> String {
    let names = cases.iter().map(|case| case.name()).collect::<Vec<_>>().join(" ");
    format!(
        "#!/bin/sh
        export PATH=/bin
        mount -t devtmpfs dev /dev
        mount -t proc proc /proc
        mount -t sysfs sys /sys
        for module in /modules/*; do insmod $module; done
        networks {GUEST_FLAG} {names} >/dev/ttyS1
        "
    )
}

/// The guest's root directory, as symbolic links to files of this machine.
struct Staging(PathBuf);

impl Staging {
    fn add_program(&self, source: &Path, destination: &str) -> Result<()> {
        let libraries = output_of(Command::new("ldd").arg(source))?;
        for library in libraries.split_whitespace().filter(|word| word.starts_with('/')) {
            self.add_file(Path::new(library), library)?;
        }
        self.add_file(source, destination)
    }

    fn add_file(&self, source: &Path, destination: &str) -> Result<()> {
        let link = self.0.join(destination.trim_start_matches('/'));
        if !link.exists() {
            fs::create_dir_all(link.parent().expect("it is below the root"))?;
            symlink(source, link)?;
        }
        Ok(())
    }
}

fn find_tool(name: &str) -> Result<PathBuf> {
    std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
        .map(|directory| directory.join(name))
        .find(|path| path.is_file())
        .with_context(|| format!("{name} is missing; run tests/install-tools networks"))
}
