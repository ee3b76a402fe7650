//! The rules under which the masks of a hiding proof suffice.
//!
//! The engine refuses a call that breaks a rule, and so does Plonky3 from 0.8 on. Earlier releases
//! make the proof, so the crate warns about it. The warning takes its numbers from that proof,
//! because the crate cannot read every configuration.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::list_lengths::Lengths;
use crate::base::panics::guarded;
use crate::base::{type_names, warning};
use crate::export::call::Call;
use crate::export::summary::Masking;
use crate::format::definition::Outline;

impl Masking {
    fn label(&self, table: usize) -> String {
        type_names::table(table, self.tables[table].air)
    }

    /// Describes each table whose random rows do not outnumber the values that a proof reveals of a column.
    fn short_tables(&self, queries: usize) -> impl Iterator<Item = String> {
        let tables = self.tables.iter().enumerate();
        tables.filter_map(move |(position, table)| {
            let opened = self.degree * (1 + usize::from(table.opens_next));
            let (rows, least) = (table.rows, queries.saturating_add(opened).saturating_mul(2));
            (rows < least).then(|| {
                let label = self.label(position);
                format!("{label} has {rows} rows, but {queries} queries need at least {least}")
            })
        })
    }
}

/// Describes the lack of random codewords, if there are too few.
pub(crate) fn few_codewords(codewords: usize, degree: usize) -> Option<String> {
    (codewords < degree).then(|| {
        format!(
            "hiding FRI has {codewords} random codewords, \
             but an extension of degree {degree} needs at least {degree}"
        )
    })
}

/// Refuses a hiding call that the engine would refuse. Its outline has enough random codewords.
pub(crate) fn check(call: &dyn Call, outline: &Outline<'_>) -> Result<(), Error> {
    let (Some(masking), parameters) = (call.masking(), &outline.parameters) else {
        return Ok(());
    };
    if parameters.log_blowup == 0 {
        return Err(Error::unsupported(
            "hiding with a log_blowup of 0 is not supported",
        ));
    }
    if let Some(short) = masking.short_tables(parameters.queries as usize).next() {
        return Err(Error::Invalid {
            reason: format!("the masks would not hide the witness: {short} (E237-hiding)"),
            remedy: "Use taller tables or fewer queries.".into(),
        });
    }
    // The engine's masks depend on preprocessed columns only through their commitment.
    let cap_height = call.hashing()?.cap_heights[0];
    let mut below_cap = outline.tables_below_cap(cap_height);
    match below_cap.find(|&table| outline.shapes[table].preprocessed_width > 0) {
        None => Ok(()),
        Some(table) => Err(Error::Invalid {
            reason: format!(
                "{} is shorter than the Merkle cap with cap_height {cap_height}, so nothing binds \
                 its preprocessed columns, and two proofs could share masks",
                masking.label(table)
            ),
            remedy: "Lower the cap height, or pad the table.".into(),
        }),
    }
}

/// A hiding call that goes to upstream's prover.
pub(crate) struct Exposure {
    masking: Masking,
    /// Tells circuits apart, so that each circuit gets its own warnings.
    circuit: u64,
}

impl Exposure {
    pub(crate) fn of(call: &dyn Call) -> Option<Self> {
        let masking = call.masking()?;
        let keeps_rules = || call.outline().and_then(|outline| check(call, &outline));
        // One type of AIR can have many sets of constraints, but finding them takes time.
        let suspect = !masking.enforced && keeps_rules().is_err();
        let constraints = suspect.then(|| guarded(|| call.tables().ok()));
        let circuit = checksum(&(&masking, constraints));
        Some(Self { masking, circuit })
    }

    /// Warns about every rule that upstream's proof breaks.
    pub(crate) fn warn(&self, proof: &Lengths) {
        let masking = &self.masking;
        let warn = |message: String| warning::once_for_circuit(self.circuit, &message);
        let queries = proof.iter().find_map(|(path, &len)| {
            let names = [".query_proofs", ".input_openings[].opened_values"];
            names.iter().any(|name| path.ends_with(name)).then_some(len)
        });
        for short in queries.into_iter().flat_map(|n| masking.short_tables(n)) {
            warn(format!(
                "{short} to hide it. The proof can reveal the whole trace of this table. Unless the \
                 table is public, do not publish the proof, and pad the table or use fewer queries."
            ));
        }

        let codewords = proof.get(".opening_proof.0[][][]");
        if let Some(few) = codewords.and_then(|&n| few_codewords(n, masking.degree)) {
            let labels = Vec::from_iter((0..masking.tables.len()).map(|i| masking.label(i)));
            warn(format!(
                "{few}. The proof can reveal information about the trace of {}. \
                 Give HidingFriPcs more random codewords.",
                labels.join(", ")
            ));
        }
        if !masking.enforced && (queries.is_none() || codewords.is_none()) {
            warning::once(&format!(
                "the proofs of {} do not show their queries and random codewords, so nothing checks \
                 that their masks suffice. A proof can reveal the whole trace of a short table.",
                type_names::brief(masking.pcs)
            ));
        }
    }
}
