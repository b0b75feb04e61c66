//! What changes when a guest starts, stops, is reconfigured or is deleted.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use jiff::Timestamp;
use spot_model::{GuestKind, HostName, Mac, Vmid};

use crate::ledger::{
    AttemptKind, GuestState, LastGuestEvent, Lease, Ledger, MaintenanceRun, NotMoved, RunOrigin,
    ScriptRun, StopCause, StopRequest,
};

impl Ledger {
    pub(super) fn guest_stopped(
        &mut self,
        guest: Vmid,
        kind: GuestKind,
        stop: LastGuestEvent,
        not_moved: Option<NotMoved>,
        stays_off: bool,
    ) {
        let record = self.guest_mut(guest);
        record.kind = Some(kind);
        let ran_only_for_script = record.script_run == Some(ScriptRun::Unrequested);
        // A shutdown that only took too long was not ignored.
        if matches!(
            stop.what,
            GuestState::Stopped { how: StopCause::ShutDown | StopCause::ByPolicy, .. }
        ) {
            record.failures.remove(&AttemptKind::Stop);
        }
        record.set_state(stop.at, &stop.host, stop.what);

        // These come after `set_state`, which may clear them.
        record.not_moved = not_moved;
        if stays_off && ran_only_for_script {
            // It does not return even if the sleep is called off.
            record.end_requested_run();
        } else if stays_off {
            record.run_origin = Some(RunOrigin::EndedRequest);
        }
    }

    pub(super) fn stopped_with_host(
        &mut self,
        at: Timestamp,
        host: &HostName,
        guests: &BTreeSet<Vmid>,
    ) {
        for guest in guests {
            let mut beside = guests.clone();
            beside.remove(guest);
            let what = GuestState::Stopped { how: StopCause::WithHost, beside };
            self.guest_mut(*guest).set_state(at, host, what);
        }
    }

    pub(super) fn guest_left_alone(&mut self, at: Timestamp, guest: Vmid) {
        let record = self.guest_mut(guest);
        if let Some(host) = record.last.as_ref().map(|last| last.host.clone()) {
            record.set_state(at, &host, GuestState::Off);
        }
    }

    pub(super) fn request_stop(&mut self, at: Timestamp, guest: Vmid, by: &str, returns: bool) {
        let request = StopRequest { by: by.to_owned(), since: at, returns };
        self.guest_mut(guest).stop_requested(request);
        self.forget_replaced_leases(guest);
    }

    pub(super) fn cancel_stop_request(&mut self, guest: Vmid) {
        // `guest_mut` would create a record for a guest that was never seen.
        if self.guest(guest).stop_request.is_some() {
            self.guest_mut(guest).stop_request = None;
        }
    }

    pub(super) fn resumed_for_backup(&mut self, guest: Vmid, stays_off: bool) {
        let record = self.guest_mut(guest);
        record.resumed_for_backup = true;
        if stays_off {
            record.run_origin = Some(RunOrigin::Request);
        }
    }

    pub(super) fn begin_maintenance(&mut self, guest: Vmid, beside: &BTreeSet<Vmid>) {
        self.guest_mut(guest).maintenance =
            Some(MaintenanceRun::Running { beside: beside.clone() });
    }

    pub(super) fn restarted_by_hook(&mut self, at: Timestamp, guest: Vmid) {
        if let Some(run) = &mut self.guest_mut(guest).earlier_run {
            run.ended = at;
        }
    }

    pub(super) fn guest_known(
        &mut self,
        guest: Vmid,
        name: Option<String>,
        memory_bytes: Option<u64>,
    ) {
        let record = self.guest_mut(guest);
        record.name = name;
        record.memory_bytes = memory_bytes;
    }

    pub(super) fn set_nics(
        &mut self,
        guest: Vmid,
        macs: &BTreeSet<Mac>,
        addresses: &BTreeMap<Ipv4Addr, Mac>,
        answered: &BTreeMap<Ipv4Addr, Mac>,
    ) {
        let record = self.guest_mut(guest);
        record.macs = macs.clone();
        record.addresses = addresses.clone();
        record.answered = answered.clone();
    }

    pub(super) fn forget_guest(&mut self, guest: Vmid) {
        self.guests.remove(&guest);
        self.start_needs.remove(&guest);

        let is_for_another = |lease: &Lease| lease.guest != Some(guest);
        for record in self.hosts.values_mut() {
            record.leases.retain(is_for_another);
            record.bookings.retain(is_for_another);
        }
        self.forget_replaced_leases(guest);
    }

    /// Removes the leases for `guest` from the undo logs, so that no undo brings back a lease for a
    /// guest that was deleted or stopped on request.
    fn forget_replaced_leases(&mut self, guest: Vmid) {
        for replaced in self.hosts.values_mut().flat_map(|record| record.undo_log.records_mut()) {
            replaced.leases.retain(|lease| lease.guest != Some(guest));
        }
    }
}
