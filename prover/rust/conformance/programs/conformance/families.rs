//! Has the verifier of Plonky3 0.7.0 judge a fresh proof of every circuit family, and of a
//! lift, a join and a seal of an aggregate.

use std::collections::BTreeMap;

use rpp_p3_conformance::node;
use rpp_p3_conformance::subject::Subject;
use rpp_p3_conformance::workspace::Workspace;
use serde::Deserialize;

use crate::{interop, layout};

/// The families that rpp-node must list. Any further family is judged too.
const FAMILIES: [&str; 5] = ["consensus", "pruning", "state", "transaction", "uptime"];

const VERDICT: &str =
    "Plonky3 0.7.0 accepted the proof, and refused a damaged proof and a changed statement.";

#[derive(Deserialize)]
struct Listed {
    name: String,
    kind: String,
    log_heights: Option<Vec<Vec<u32>>>,
}

pub fn run() -> Result<(), String> {
    let workspace = Workspace::new()?;
    let variants = smallest_variants(&workspace)?;
    if let Some(family) = FAMILIES.iter().find(|&&f| !variants.contains_key(f)) {
        return Err(format!("rpp-node does not list the family {family}."));
    }
    for (family, variant) in &variants {
        for hash in ["poseidon2", "keccak"] {
            let name = format!("{family}/{variant} with {hash}");
            judge(&workspace, family, variant, hash).map_err(|error| format!("{name}: {error}"))?;
            println!("{name}: {VERDICT}");
            workspace.clear()?;
        }
    }
    judge_aggregates(&workspace, &variants["pruning"])
}

fn judge_aggregates(workspace: &Workspace, variant: &str) -> Result<(), String> {
    for command in [
        format!(
            "witness sample --family pruning --variant {variant} --seed 1 -o witness.json --overwrite"
        ),
        "prove --witness witness.json -o leaf".to_string(),
    ] {
        node::run(workspace.path(), &command)?;
    }
    for (name, inputs) in [
        ("lift", "leaf --loose"),
        ("join", "lift lift"),
        ("seal", "join --seal --hash keccak"),
    ] {
        let command = format!("aggregate {inputs} -o {name} --upstream-out bare");
        node::run(workspace.path(), &command)?;
        judge_bare(workspace, "bare.circuit.json").map_err(|error| format!("{name}: {error}"))?;
        println!("{name} of an aggregate: {VERDICT}");
    }
    Ok(())
}

/// Returns the variant of each family that has the fewest rows.
fn smallest_variants(workspace: &Workspace) -> Result<BTreeMap<String, String>, String> {
    let json = node::run(workspace.path(), "circuits list --json")?;
    let mut listed: Vec<Listed> = serde_json::from_slice(&json).map_err(|e| e.to_string())?;
    listed.retain(|circuit| circuit.kind == "family");
    listed.sort_by_key(|circuit| {
        let heights = circuit.log_heights.iter().flatten().flatten();
        heights.map(|height| 1u64 << height).sum::<u64>()
    });
    let mut smallest = BTreeMap::new();
    for (family, variant) in listed.iter().filter_map(|c| c.name.split_once('/')) {
        smallest.entry(family.into()).or_insert(variant.into());
    }
    Ok(smallest)
}

fn judge(workspace: &Workspace, family: &str, variant: &str, hash: &str) -> Result<(), String> {
    for command in [
        format!(
            "witness sample --family {family} --variant {variant} --seed 1 -o witness.json --overwrite"
        ),
        format!("circuits export {family}/{variant} --hash {hash} -o circuit.json --overwrite"),
        format!(
            "prove --family {family} --witness witness.json --hash {hash} --upstream-out bare -o full.proof"
        ),
    ] {
        node::run(workspace.path(), &command)?;
    }
    judge_bare(workspace, "circuit.json")
}

/// Judges the proof and the instance that `--upstream-out bare` has written.
fn judge_bare(workspace: &Workspace, circuit: &str) -> Result<(), String> {
    let mut case = interop::read_case(
        &workspace.read(circuit)?,
        &workspace.read("bare.instance.json")?,
    )?;
    let proof = workspace.read("bare")?;
    let subject = Subject::new(&case)?;
    subject
        .verify(&proof)
        .map_err(|why| format!("Plonky3 refused the proof: {why}"))?;

    // The damaged proof still decodes, so it is the verifier that must refuse it.
    let shape = layout::proof_shape(&case);
    let parts = layout::parts(&shape, &proof).ok_or("the proof has an unknown layout")?;
    let value = parts.iter().find(|part| part.name == "queried row");
    let mut damaged = proof.clone();
    damaged[value.ok_or("the proof has no queried row")?.bytes.start] ^= 1;
    if subject.verify(&damaged).is_ok() {
        return Err("Plonky3 accepted a damaged proof".into());
    }
    drop(subject);

    let public = case.tables.iter_mut().find_map(|t| t.publics.first_mut());
    *public.ok_or("the statement has no public value")? ^= 1;
    if Subject::new(&case)?.verify(&proof).is_ok() {
        return Err("Plonky3 accepted the proof for a changed statement".into());
    }
    Ok(())
}
