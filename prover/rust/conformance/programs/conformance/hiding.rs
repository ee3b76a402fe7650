//! The checks of the differential test that only concern hiding proofs.

use rpp_p3_conformance::case::{Case, Release, Table};
use rpp_p3_conformance::node;
use rpp_p3_conformance::subject::Subject;
use rpp_p3_conformance::workspace::Workspace;

use crate::coverage::{Counts, has_table_below_cap, log_extended_height, tables_below_cap};
use crate::differential::{FILES, RESULTS};
use crate::layout::{self, Shape};
use crate::masks::Masks;

/// The name of Plonky3's error for a table that is too short for its queries.
pub const OVER_BUDGET: &str = "HidingBudgetExceeded";
const UNKNOWN_LAYOUT: &str = "a proof has an unknown layout";

/// The offsets in a definition file of the number of queries and of the list of permutations, without
/// the modulus before them.
const QUERIES_AT: usize = 40;
const PERMUTATIONS_AT: usize = 72;

/// Returns Plonky3's proof with the masks of a seed, and writes the seed to `case.seed`.
/// `own` is any proof of the case.
pub fn replay(
    workspace: &Workspace,
    case: &Case,
    subject: &Subject<'_>,
    own: &[u8],
    seed: &[u8; 32],
) -> Result<Vec<u8>, String> {
    let digits = seed.map(|byte| format!("{byte:02x}")).concat();
    workspace.write("case.seed", digits.as_bytes())?;
    let circuit = workspace.read("case.circuit")?;
    let body = (circuit.len().checked_sub(bytes_after_body(case)))
        .ok_or("the definition file is shorter than its preprocessed values")?;
    let masks = Masks::new(
        case,
        seed,
        &circuit[..body],
        &workspace.read("case.statement")?,
    );
    let shape = layout::proof_shape(case);
    let parts = layout::parts(&shape, own).ok_or(UNKNOWN_LAYOUT)?;
    subject.replayed_proof(&masks.draws(&parts))
}

/// Returns the size of a definition's flag, preprocessed values and preprocessed salts.
fn bytes_after_body(case: &Case) -> usize {
    let elements = |table: &Table| {
        table.preprocessed.len()
            + (case.types.salt.unwrap_or(0) << log_extended_height(case, table))
    };
    let tables = case.tables.iter().filter(|t| t.preprocessed_width > 0);
    4 + case.types.field.element_bytes() * tables.map(elements).sum::<usize>()
}

/// Checks the proofs for which the crate and the command draw the seed: all verifiers accept
/// them, and they share no commitment with each other or with the proof `seeded`.
pub fn check_fresh_seeds(
    workspace: &Workspace,
    case: &Case,
    subject: &Subject<'_>,
    seeded: &[u8],
    counts: &mut Counts,
) -> Result<(), String> {
    let mut newer = case.clone();
    newer.types.release = Release::V09;
    let shares_format = case.types.release == Release::V08;
    let next = shares_format.then(|| Subject::new(&newer)).transpose()?;
    let verifiers = [(case, Some(subject)), (&newer, next.as_ref())];

    workspace.write("crate.proof", &subject.engine_proof(None)?)?;
    let command = format!("prove {FILES} --traces case.traces -o command.proof");
    node::run(workspace.path(), &command)?;
    let mut seen = commitments(case, seeded)?;
    for name in ["crate.proof", "command.proof"] {
        let proof = workspace.read(name)?;
        for (case, verifier) in verifiers {
            let release = case.types.release;
            (verifier.map_or(Ok(()), |verifier| verifier.verify(&proof)))
                .map_err(|why| format!("Plonky3 {release:?} refused {name}: {why}"))?;
        }
        if !has_table_below_cap(case) {
            node::run(workspace.path(), &format!("verify {FILES} {name}"))?;
        }
        let fresh = commitments(case, &proof)?;
        if fresh.iter().any(|commitment| seen.contains(commitment)) {
            return Err(format!("{name} shares a commitment with another proof"));
        }
        seen.extend(fresh);
        counts.add(RESULTS, "proofs with fresh seeds that Plonky3 accepted", 1);
    }
    Ok(())
}

fn commitments(case: &Case, proof: &[u8]) -> Result<Vec<Vec<u8>>, String> {
    let shape = layout::proof_shape(case);
    let parts = layout::parts(&shape, proof).ok_or(UNKNOWN_LAYOUT)?;
    let caps = (parts.into_iter())
        .filter(|part| part.name.ends_with(" cap") && matches!(part.shape, Shape::List(..)));
    Ok(caps.map(|part| proof[part.bytes].to_vec()).collect())
}

/// Reports whether a hiding case has preprocessed columns that their commitment does not bind.
///
/// The masks would not depend on those columns, so the engine refuses the case, unlike Plonky3.
pub fn has_unbound_columns(case: &Case) -> bool {
    case.types.hides() && tables_below_cap(case).any(|table| table.preprocessed_width > 0)
}

/// Reports whether a hiding case has a table that is too short for its queries.
///
/// Plonky3 proves such a case before release 0.8, but the engine never does.
pub fn is_over_budget(case: &Case) -> bool {
    case.types.hides() && case.scheme.num_queries > case.query_budget()
}

/// Requires that the crate refuses a case that has a table too short for any query.
pub fn check_too_short(case: &Case, counts: &mut Counts) -> Result<(), String> {
    // The engine would name these faults first.
    if case.scheme.log_blowup == 0 || has_unbound_columns(case) {
        return Ok(());
    }
    // Without the preprocessed commitment, nobody can call the crate.
    if let Ok(subject) = Subject::new(case) {
        expect("the crate", subject.engine_proof(None), "quer")?;
        counts.add(RESULTS, "refusals of a table too short for any query", 1);
    }
    Ok(())
}

/// Takes a case that lies at a limit of hiding one step beyond it. All provers must refuse that,
/// except Plonky3 before release 0.8, which has no such limits.
pub fn check_limits(workspace: &Workspace, case: &Case, counts: &mut Counts) -> Result<(), String> {
    let circuit = workspace.read("case.circuit")?;
    let element = case.types.field.element_bytes();
    if case.scheme.num_queries == case.query_budget() {
        let mut beyond = case.clone();
        beyond.scheme.num_queries += 1;
        let circuit = with_word(&circuit, element + QUERIES_AT, beyond.scheme.num_queries);
        check_refused(workspace, &beyond, &circuit, OVER_BUDGET, "quer")?;
        counts.add(RESULTS, "refusals of one query too many", 1);
    }
    if case.scheme.random_codewords == case.types.field.degree() {
        let mut beyond = case.clone();
        beyond.scheme.random_codewords -= 1;
        let at = after_permutations(&circuit, element);
        let circuit = with_word(&circuit, at, beyond.scheme.random_codewords);
        check_refused(
            workspace,
            &beyond,
            &circuit,
            "InsufficientRandomCodewords",
            "codeword",
        )?;
        counts.add(RESULTS, "refusals of one random codeword too few", 1);
    }
    Ok(())
}

/// Requires that Plonky3 refuses a case with the given error, and that the crate and the command
/// refuse it with a message that names the topic. `circuit` is the definition file of the case.
fn check_refused(
    workspace: &Workspace,
    case: &Case,
    circuit: &[u8],
    error: &str,
    topic: &str,
) -> Result<(), String> {
    match Subject::new(case) {
        Ok(subject) => {
            if case.types.release >= Release::V08 {
                expect("Plonky3", subject.upstream_proof(), error)?;
            }
            expect("the crate", subject.engine_proof(None), topic)?;
        }
        refusal => expect("Plonky3's set-up", refusal, error)?,
    }
    workspace.write("beyond.circuit", circuit)?;
    let command = "prove --circuit beyond.circuit --statement case.statement \
                   --traces case.traces -o beyond.proof";
    expect("rpp-node", node::run(workspace.path(), command), topic)
}

/// Requires a refusal whose message contains a word.
pub fn expect<T>(who: &str, outcome: Result<T, String>, word: &str) -> Result<(), String> {
    match outcome {
        Err(why) if why.contains(word) => Ok(()),
        Err(why) => Err(format!(
            "{who} refused a case without naming {word:?}: {why}"
        )),
        Ok(_) => Err(format!("{who} proved a case beyond a limit of hiding")),
    }
}

/// Returns the offset of the word after the permutations, which counts the random codewords.
fn after_permutations(circuit: &[u8], element: usize) -> usize {
    let word = |at: usize| u32::from_le_bytes(std::array::from_fn(|i| circuit[at + i])) as usize;
    let start = element + PERMUTATIONS_AT;
    (0..3 * word(start)).fold(start + 4, |at, _| at + 4 + element * word(at))
}

fn with_word(file: &[u8], at: usize, value: usize) -> Vec<u8> {
    [&file[..at], &(value as u32).to_le_bytes(), &file[at + 4..]].concat()
}
