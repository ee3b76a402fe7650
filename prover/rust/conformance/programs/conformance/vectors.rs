//! Writes small cases with Plonky3's proofs, so that the Go tests need no Rust.

use std::fs;
use std::path::{Path, PathBuf};

use rpp_p3_conformance::case::Release::{V07, V08};
use rpp_p3_conformance::case::{Case, Field, Kind, Node, Release, Suite, Types};
use rpp_p3_conformance::flags::Flags;
use rpp_p3_conformance::workspace::Workspace;

use crate::coverage::{has_table_below_cap, log_extended_height};
use crate::differential::{dumping_workspace, prove_both, upstream};
use crate::draw;
use crate::random::Random;

/// The release, the kind, the field, the hash suite, and the salt elements if FRI hides.
type Vector = (Release, Kind, Field, Suite, Option<usize>);

const VECTORS: &[Vector] = &[
    (
        V08,
        Kind::Uni,
        Field::KoalaBear4,
        Suite::Poseidon2W16,
        Some(4),
    ),
    (V08, Kind::Batch, Field::KoalaBear4, Suite::Keccak, Some(5)),
    (
        V08,
        Kind::Batch,
        Field::BabyBear4,
        Suite::Poseidon2,
        Some(0),
    ),
    (
        V08,
        Kind::Uni,
        Field::BabyBear5,
        Suite::KeccakBytes,
        Some(7),
    ),
    (V08, Kind::Batch, Field::BabyBear5, Suite::Keccak, None),
    (V08, Kind::Batch, Field::KoalaBear8, Suite::Poseidon2, None),
    (V08, Kind::Uni, Field::BabyBear8, Suite::Poseidon2W16, None),
    (
        V08,
        Kind::Batch,
        Field::KoalaBear8,
        Suite::Poseidon2,
        Some(8),
    ),
    (
        V08,
        Kind::Uni,
        Field::BabyBear8,
        Suite::Poseidon2W16,
        Some(6),
    ),
];

/// These need the feature `exhaustive`.
const GOLDILOCKS: &[Vector] = &[
    (
        V07,
        Kind::Batch,
        Field::Goldilocks2,
        Suite::Poseidon2W8,
        None,
    ),
    (
        V07,
        Kind::Uni,
        Field::Goldilocks3,
        Suite::Poseidon2W12,
        None,
    ),
    (V07, Kind::Uni, Field::Goldilocks5, Suite::KeccakBytes, None),
    (V08, Kind::Batch, Field::Goldilocks2, Suite::Keccak, None),
    (
        V08,
        Kind::Batch,
        Field::Goldilocks3,
        Suite::Poseidon2W12W8,
        None,
    ),
    (V08, Kind::Batch, Field::Goldilocks5, Suite::Sha256, None),
    (
        V08,
        Kind::Batch,
        Field::Goldilocks2,
        Suite::Poseidon2W8,
        Some(4),
    ),
];

const MAX_DRAWS: usize = 1_000_000;
/// The most bytes of traces, preprocessed values and salts in a case.
const MAX_INPUT_BYTES: usize = 16_000;
const MAX_PROOF_BYTES: usize = 28_000;

pub fn run(mut flags: Flags) -> Result<(), String> {
    let folder: PathBuf = flags.take("--out")?.ok_or("--out is missing")?;
    let vectors = match flags.take::<String>("--field")?.as_deref() {
        None => VECTORS,
        Some("goldilocks") => GOLDILOCKS,
        Some(_) => return Err("--field must be goldilocks".into()),
    };
    flags.finish()?;
    fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let workspace = dumping_workspace()?;
    for (index, &(release, kind, field, suite, salt)) in vectors.iter().enumerate() {
        let types = Types {
            release,
            field,
            suite,
            salt,
        };
        let hiding = salt.map_or("plain".into(), |salt| format!("hiding-salt{salt}"));
        let mut name = format!("{kind:?}-{field:?}-{suite:?}-{hiding}").to_lowercase();
        if field.is_goldilocks() {
            name.insert_str(0, if release == V07 { "07-" } else { "08-" });
        }
        write(
            &mut Random::new(1, index),
            &workspace,
            types,
            kind,
            &folder.join(&name),
        )
        .map_err(|error| format!("{name}: {error}"))?;
        workspace.clear()?;
        println!("Wrote {name}.");
    }
    Ok(())
}

/// Draws until a case is small and has the wanted features, and writes its files.
fn write(
    random: &mut Random,
    workspace: &Workspace,
    types: Types,
    kind: Kind,
    stem: &Path,
) -> Result<(), String> {
    for _ in 0..MAX_DRAWS {
        let case = draw::case(random, types, kind, false);
        let Some(Ok((subject, own))) = is_suitable(&case).then(|| upstream(&case)) else {
            continue;
        };
        if own.len() > MAX_PROOF_BYTES {
            continue;
        }
        let (_, expected) = prove_both(random, workspace, &case, &subject, &own)?;
        workspace.write("case.proof", &expected)?;
        let seed = types.hides().then_some("seed");
        for extension in ["circuit", "statement", "traces", "proof"]
            .into_iter()
            .chain(seed)
        {
            let (path, bytes) = (
                stem.with_extension(extension),
                workspace.read(&format!("case.{extension}"))?,
            );
            fs::write(&path, bytes).map_err(|error| format!("{}: {error}", path.display()))?;
        }
        return Ok(());
    }
    Err(format!("none of {MAX_DRAWS} draws was suitable"))
}

/// Reports whether a case is small and reads preprocessed and periodic columns. A batch must also
/// have tables of different heights, and a table without lookups before one with lookups.
fn is_suitable(case: &Case) -> bool {
    let (tables, salt) = (&case.tables, case.types.salt.unwrap_or(0));
    let reads = |test: fn(&Node) -> bool| tables.iter().flat_map(|t| &t.nodes).any(test);
    let elements = tables.iter().map(|table| {
        let salted = usize::from(table.preprocessed_width > 0) * salt;
        let salts = salted << log_extended_height(case, table);
        table.trace.len() + table.preprocessed.len() + salts
    });
    let mixed = tables.windows(2).any(|pair| {
        pair[0].log_height != pair[1].log_height
            && pair[0].lookups.is_empty()
            && !pair[1].lookups.is_empty()
    });
    (2..=4).contains(&case.scheme.num_queries)
        && elements.sum::<usize>() * case.types.field.element_bytes() <= MAX_INPUT_BYTES
        && tables.iter().all(|table| table.log_height >= 3)
        && reads(|node| matches!(node, Node::Preprocessed { .. }))
        && reads(|node| matches!(node, Node::Periodic(_)))
        && (case.kind == Kind::Uni || mixed)
        && !has_table_below_cap(case)
}
