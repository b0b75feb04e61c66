//! Whether a running VM can continue on another processor.
//!
//! A live migration relies on the processor features that the guest was given when it started. With
//! `cpu: host` (or `max`) these are all features of its host, and QEMU checks nothing: on a
//! different processor the guest crashes, at once or at the first missing instruction. So these
//! guests migrate live only between processors of the same vendor, model and flags. Named models,
//! and levels such as `x86-64-v3`, are started with QEMU's `enforce`: a target that lacks something
//! refuses, and the guest keeps running on its host. What is known beforehand is reported
//! beforehand.
//!
//! Between vendors PVE's manual guarantees nothing, and it recommends the lowest common virtual
//! type for mixed clusters (pve-docs `qm.adoc`, *CPU Type* and *Online Migration*). So a model of
//! one vendor does not migrate to the other, but a virtual type may: homes with a frugal Intel host
//! and a powerful AMD host depend on it. `spot check --live` says that this is not guaranteed.

use spot_model::processor::{CpuModel, CpuVendor};
use spot_model::{GuestConfiguration, HostName};

/// What each level requires beyond the one before it, with Linux's names of the flags (x86-64
/// psABI; `abm` is lzcnt).
const LEVEL_2: [&str; 6] = ["cx16", "lahf_lm", "popcnt", "sse4_1", "sse4_2", "ssse3"];
const AES: [&str; 1] = ["aes"];
const LEVEL_3: [&str; 8] = ["abm", "avx", "avx2", "bmi1", "bmi2", "f16c", "fma", "movbe"];
const LEVEL_4: [&str; 5] = ["avx512bw", "avx512cd", "avx512dq", "avx512f", "avx512vl"];

/// Prefixes of the names that PVE offers for models of one vendor.
const INTEL: [&str; 21] = [
    "486",
    "Broadwell",
    "Cascadelake",
    "ClearwaterForest",
    "Conroe",
    "Cooperlake",
    "GraniteRapids",
    "Haswell",
    "Icelake",
    "IvyBridge",
    "KnightsMill",
    "Nehalem",
    "Penryn",
    "SandyBridge",
    "SapphireRapids",
    "SierraForest",
    "Skylake",
    "Westmere",
    "core2duo",
    "coreduo",
    "pentium",
];
const AMD: [&str; 4] = ["EPYC", "Opteron", "athlon", "phenom"];

/// What a VM's `cpu` setting requires of the processor.
enum CpuRequirement {
    /// An identical processor.
    Alike,
    /// A processor of this vendor.
    MadeBy(CpuVendor),
    /// These flags.
    Flags(Vec<&'static str>),
    /// Nothing that a current processor lacks.
    Nothing,
}

/// PVE's default is `kvm64`. A custom type (`custom-…`) may pass through the host's processor, and
/// no token can read its definition, so it counts as `host`.
fn requirement_of(cpu: Option<&str>) -> CpuRequirement {
    let Some(cpu) = cpu else { return CpuRequirement::Nothing };
    if matches!(cpu, "host" | "max") || cpu.starts_with("custom-") {
        return CpuRequirement::Alike;
    }

    let begins_with_one_of = |names: &[&str]| names.iter().any(|name| cpu.starts_with(name));
    if begins_with_one_of(&INTEL) {
        return CpuRequirement::MadeBy(CpuVendor::Intel);
    }
    if begins_with_one_of(&AMD) {
        return CpuRequirement::MadeBy(CpuVendor::Amd);
    }

    let levels: [(&str, &[&[&'static str]]); 4] = [
        ("x86-64-v2", &[&LEVEL_2]),
        ("x86-64-v2-AES", &[&LEVEL_2, &AES]),
        ("x86-64-v3", &[&LEVEL_2, &AES, &LEVEL_3]),
        ("x86-64-v4", &[&LEVEL_2, &AES, &LEVEL_3, &LEVEL_4]),
    ];
    match levels.iter().find(|(name, _)| *name == cpu) {
        Some((_, parts)) => CpuRequirement::Flags(parts.concat()),
        None => CpuRequirement::Nothing,
    }
}

/// Whether a guest's processor type depends on the processor; if not, none is asked for.
pub fn depends_on_processor(facts: &GuestConfiguration) -> bool {
    match requirement_of(facts.cpu.as_deref()) {
        CpuRequirement::Nothing => false,
        CpuRequirement::Alike | CpuRequirement::MadeBy(_) | CpuRequirement::Flags(_) => true,
    }
}

/// Why a VM that runs on `from` cannot continue on `to`, the processor of `target`, as a predicate:
/// `uses the CPU model of its host (cpu: host), and …`.
pub fn incompatibility(
    facts: &GuestConfiguration,
    from: &CpuModel,
    to: &CpuModel,
    target: &HostName,
) -> Option<String> {
    let cpu = facts.cpu.as_deref().unwrap_or("kvm64");
    match requirement_of(facts.cpu.as_deref()) {
        CpuRequirement::Nothing => None,
        CpuRequirement::Alike => {
            let difference = difference(from, to)?;
            let dependence = if cpu.starts_with("custom-") {
                "has a custom CPU type, which may depend on the CPU of its host"
            } else {
                "uses the CPU model of its host"
            };
            Some(format!("{dependence} (cpu: {cpu}), and {target} has another ({difference})"))
        }
        CpuRequirement::MadeBy(maker) => {
            let there = to.maker().filter(|there| *there != maker)?;
            Some(format!("uses a CPU from {maker} (cpu: {cpu}), but {target} has one from {there}"))
        }
        CpuRequirement::Flags(mut flags) => {
            // A flag that the present host does not report either says nothing about the other one.
            flags.retain(|flag| from.flags.contains(*flag) && !to.flags.contains(*flag));
            if flags.is_empty() {
                return None;
            }
            let lacking = flags.join(", ");
            Some(format!("has a CPU type ({cpu}) that {target} cannot provide: it lacks {lacking}"))
        }
    }
}

/// How two processors differ, in short.
fn difference(from: &CpuModel, to: &CpuModel) -> Option<String> {
    const FLAGS_NAMED_AT_MOST: usize = 4;

    let vendors = (from.vendor.as_deref(), to.vendor.as_deref());
    let vendor_differs = matches!(vendors, (Some(here), Some(there)) if here != there);
    if from.model != to.model || vendor_differs {
        return Some(format!("{}, not {}", to.model, from.model));
    }

    let mut differing: Vec<&str> =
        from.flags.symmetric_difference(&to.flags).map(String::as_str).collect();
    if differing.is_empty() {
        return None;
    }

    let more = differing.len().saturating_sub(FLAGS_NAMED_AT_MOST);
    differing.truncate(FLAGS_NAMED_AT_MOST);
    let and_more = if more > 0 { format!(" and {more} more flags") } else { String::new() };
    Some(format!("the same model, but they differ in {}{and_more}", differing.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn processor(model: &str, flags: &str) -> CpuModel {
        let flags = flags.split_whitespace().map(str::to_owned).collect();
        CpuModel { model: model.into(), vendor: None, flags }
    }

    fn describe(cpu: Option<&str>, from: &CpuModel, to: &CpuModel) -> Option<String> {
        let facts =
            GuestConfiguration { cpu: cpu.map(str::to_owned), ..GuestConfiguration::default() };
        incompatibility(&facts, from, to, &"host3".into())
    }

    const LEVEL_3_FLAGS: &str = "cx16 lahf_lm popcnt sse4_1 sse4_2 ssse3 aes abm avx avx2 bmi1 \
                                 bmi2 f16c fma movbe";

    #[test]
    fn a_vm_with_cpu_host_migrates_only_between_equal_processors() {
        let n100 = processor("Intel(R) N100", "fpu avx2");
        let ryzen = processor("AMD Ryzen 7 5700G", "fpu avx2 svm");

        for cpu in ["host", "max"] {
            assert_eq!(describe(Some(cpu), &n100, &n100), None);
            let why = describe(Some(cpu), &n100, &ryzen).unwrap();
            assert_eq!(
                why,
                format!(
                    "uses the CPU model of its host (cpu: {cpu}), and host3 has another \
                     (AMD Ryzen 7 5700G, not Intel(R) N100)"
                )
            );
        }

        let fused = processor("Intel(R) N100", "fpu");
        let why = describe(Some("host"), &n100, &fused).unwrap();
        assert!(why.contains("the same model, but they differ in avx2"), "{why}");

        let vendors = |vendor: &str| CpuModel { vendor: Some(vendor.into()), ..n100.clone() };
        assert!(
            describe(Some("host"), &vendors("GenuineIntel"), &vendors("AuthenticAMD")).is_some()
        );
        // One of them runs an older PVE, which reports no vendor: model and flags decide.
        assert_eq!(describe(Some("host"), &vendors("GenuineIntel"), &n100), None);
        assert!(describe(Some("custom-lab"), &n100, &ryzen).is_some(), "it may report its host's");
    }

    #[test]
    fn a_virtual_cpu_type_migrates_to_hosts_with_its_flags() {
        let strong = processor("AMD Ryzen 7 5700G", LEVEL_3_FLAGS);
        let weak =
            processor("Intel(R) Celeron(R) J4125", "cx16 lahf_lm popcnt sse4_1 sse4_2 ssse3 aes");

        for cpu in [None, Some("kvm64"), Some("qemu64"), Some("x86-64-v2"), Some("x86-64-v2-AES")] {
            assert_eq!(describe(cpu, &strong, &weak), None, "{cpu:?}");
        }

        let why = describe(Some("x86-64-v3"), &strong, &weak).unwrap();
        assert!(why.ends_with("it lacks abm, avx, avx2, bmi1, bmi2, f16c, fma, movbe"), "{why}");
        assert_eq!(describe(Some("x86-64-v3"), &weak, &strong), None);

        let silent = processor("Example CPU", "");
        assert_eq!(describe(Some("x86-64-v3"), &silent, &silent), None);
    }

    #[test]
    fn a_cpu_model_does_not_migrate_to_another_manufacturer() {
        let intel = processor("Intel(R) N100", "");
        let amd = processor("AMD EPYC 7313P", "");

        assert_eq!(describe(Some("Haswell-noTSX"), &intel, &intel), None);
        assert_eq!(
            describe(Some("Haswell-noTSX"), &intel, &amd).unwrap(),
            "uses a CPU from Intel (cpu: Haswell-noTSX), but host3 has one from AMD"
        );
        assert!(describe(Some("EPYC-Rome-v2"), &amd, &intel).is_some());
        assert!(describe(Some("ClearwaterForest"), &intel, &amd).is_some());

        let unnamed = processor("Example CPU", "");
        assert_eq!(describe(Some("EPYC-Rome-v2"), &amd, &unnamed), None, "QEMU judges it itself");
    }
}
