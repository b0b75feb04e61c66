//! The daemons of Open vSwitch for one machine, with a database and sockets of their own.

use anyhow::Result;
use spot_testkit::running::Running;
use tempfile::TempDir;

use crate::namespaces::{Machine, output_of};

pub const SCHEMA: &str = "/usr/share/openvswitch/vswitch.ovsschema";

pub struct OpenVswitch {
    _daemons: [Running; 2],
    _directory: TempDir,
}

impl OpenVswitch {
    /// Starts the daemons, and waits until they have applied these `commands` of `ovs-vsctl`.
    pub fn start(machine: &Machine, commands: &str) -> Result<OpenVswitch> {
        let directory = tempfile::tempdir()?;
        let command = |program: &str| {
            let mut command = machine.command(program);
            command.current_dir(&directory).env("OVS_RUNDIR", directory.path());
            command
        };

        output_of(command("ovsdb-tool").args(["create", "conf.db", SCHEMA]))?;
        let daemons = [
            Running::start(command("ovsdb-server").args(["conf.db", "--remote=punix:db.sock"])),
            Running::start(&mut command("ovs-vswitchd")),
        ];
        output_of(
            command("ovs-vsctl").args(["--retry", "--timeout=120"]).args(commands.split(' ')),
        )?;

        Ok(OpenVswitch { _daemons: daemons, _directory: directory })
    }
}
