//! Reads the caller's configuration.

use p3::uni_stark::StarkGenericConfig;

use super::facts::{FORMAT, outer_grinding};
use super::known::{FIELDS, Known, recognise};
use super::symbolic::IS_06;
use super::{cap, constants, p3};
use crate::Error;
use crate::base::debug_text::Fields;
use crate::base::erased::Erased;
use crate::base::panics::guarded;
use crate::export::call::Call;
use crate::export::reading::Reading;
use crate::format::scheme::{Grinding, Hashing, Hiding, Kind, Parameters, Transcript};
use crate::format::{as_bytes, saturate};

/// Recognises a configuration and reads its numbers.
pub(crate) fn parameters<SC: StarkGenericConfig>(
    config: &SC,
    reading: &Reading,
    kind: Kind,
) -> Result<Parameters, Error> {
    if let Some(stand_in) = &reading.stand_in {
        return Ok(stand_in.clone()?.parameters(kind));
    }
    if let Some(key) = reading.key() {
        return Ok(key.spec.parameters.clone());
    }
    let known = recognise(config)?;
    if config.is_zk() != usize::from(known.salt.is_some()) {
        return Err(contradiction());
    }
    read_parameters(&known, reading, kind, outer_grinding(config))
}

/// Reports whether the crate can read a configuration itself, which then needs no stand-in.
pub(crate) fn is_supported<SC: StarkGenericConfig>(config: &SC) -> bool {
    parameters(config, &Reading::default(), Kind::Batch).is_ok()
}

pub(crate) fn contradiction() -> Error {
    Error::unsupported("a configuration whose `is_zk` contradicts its PCS is not supported")
}

/// Reads the cap heights, the round constants and the start of the transcript.
pub(crate) fn hashing<SC: StarkGenericConfig>(
    config: &SC,
    reading: &Reading,
) -> Result<Hashing, Error> {
    if let Some(stand_in) = &reading.stand_in {
        return Ok(stand_in.clone()?.hashing.clone());
    }
    if let Some(key) = reading.key() {
        return Ok(key.spec.hashing.clone());
    }
    let known = recognise(config)?;
    let challenger = config.initialise_challenger();
    read_hashing(&known, reading, Erased::new(&challenger))
}

/// Describes the defect of Plonky3 0.6 with a quotient that is larger than the blow-up, if a call has it.
/// That release then puts the rows of the trace's extension in the wrong order.
///
/// `log_chunks` returns the logarithm of the number of a table's quotient chunks, before hiding doubles them.
pub(crate) fn quotient_defect(
    call: &dyn Call,
    log_chunks: &dyn Fn(usize) -> usize,
) -> Option<String> {
    if !IS_06 {
        return None;
    }
    let tables = 0..call.outline().ok()?.shapes.len();
    let largest = guarded(|| tables.map(|table| (log_chunks(table), table)).max());
    let (needed, table) = largest.ok()??;
    let log_blowup = call.outline().ok()?.parameters.log_blowup;
    (needed > log_blowup as usize).then(|| {
        format!(
            "Plonky3 0.6 makes an invalid proof, because the constraints of table {table} \
             need a log_blowup of {needed} instead of {log_blowup}"
        )
    })
}

fn read_parameters(
    known: &Known<'_>,
    reading: &Reading,
    kind: Kind,
    [lookup, out_of_domain]: [usize; 2],
) -> Result<Parameters, Error> {
    let fields = reading.fields(known.pcs_text, FIELDS);
    let hiding = known.salt.map(|salt| read_hiding(fields, salt));
    Ok(Parameters {
        format: FORMAT,
        kind,
        prime: known.prime,
        degree: known.degree,
        suite: known.suite,
        challenger: known.challenger,
        log_blowup: fields.number("log_blowup")?,
        log_final_poly_len: fields.number("log_final_poly_len")?,
        max_log_arity: fields.number("max_log_arity")?,
        queries: fields.number("num_queries")?,
        grinding: Grinding {
            lookup: if kind == Kind::Batch {
                saturate(lookup)
            } else {
                0
            },
            out_of_domain: saturate(out_of_domain),
            batching: match FORMAT {
                7 => 0,
                _ => fields.number("batch_proof_of_work_bits")?,
            },
            fold: fields.number("commit_proof_of_work_bits")?,
            query: fields.number("query_proof_of_work_bits")?,
        },
        hiding: hiding.transpose()?,
    })
}

fn read_hiding(fields: &Fields, salt: u32) -> Result<Hiding, Error> {
    Ok(Hiding {
        random_codewords: fields.number("num_random_codewords")?,
        salt,
    })
}

fn read_hashing(
    known: &Known<'_>,
    reading: &Reading,
    challenger: Erased<'_>,
) -> Result<Hashing, Error> {
    let pcs = reading.fields(known.pcs_text, FIELDS);
    let fields = Fields::read(&(known.show_challenger)(&challenger), FIELDS);
    let cap_heights = pcs.numbers("cap_height")?;
    let ([input], [output]) = (
        fields.lists("input_buffer")?,
        fields.lists("output_buffer")?,
    );
    if !known.challenger.is_duplex() {
        let bytes = |list: &[u64]| list.iter().map(|&byte| byte as u8).collect();
        let start = Transcript {
            state: Vec::new(),
            input: bytes(input),
            output: bytes(output),
        };
        return Ok(Hashing {
            cap_heights,
            lowers_cap: cap::is_lowered(),
            permutations: Vec::new(),
            weakness: None,
            start,
        });
    }

    let prime = known.prime;
    let [mut state] = fields.lists("sponge_state")?;
    if state.iter().all(|&value| value == 0) {
        state = &[];
    }
    let bytes = |list| as_bytes(&prime.encode(list)).to_vec();
    let start = Transcript {
        state: prime.encode(state),
        input: bytes(input),
        output: bytes(output),
    };

    let mut permutations = constants::read::<4>(pcs, prime)?;
    permutations.extend(constants::read::<1>(&fields, prime)?);
    let mut weakness = None;
    if constants::are_default(known, &permutations) {
        permutations.clear();
    } else {
        weakness = constants::weakness(known, pcs, &fields);
    }
    Ok(Hashing {
        cap_heights,
        lowers_cap: cap::is_lowered(),
        permutations,
        weakness,
        start,
    })
}

#[cfg(test)]
mod tests {
    use p3::challenger::DuplexChallenger;
    use p3::commit::ExtensionMmcs;
    use p3::dft::{
        NaiveDft, Radix2Bowers, Radix2DFTSmallBatch, Radix2Dit, Radix2DitParallel,
        TwoAdicSubgroupDft,
    };
    use p3::field::extension::BinomialExtensionField;
    use p3::fri::{FriParameters, TwoAdicFriPcs};
    use p3::koala_bear::{
        KoalaBear as F, default_koalabear_poseidon2_16, default_koalabear_poseidon2_24,
    };
    use p3::merkle_tree::MerkleTreeMmcs;
    use p3::monty_31::dft::RecursiveDft;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;

    use super::super::bowers;
    use super::*;
    use crate::format::scheme::Suite;

    /// Requires that a configuration with this DFT is read correctly, if it is read at all.
    fn read_with<D: TwoAdicSubgroupDft<F> + Sync>(dft: D) -> Result<(), Error> {
        type Challenge = BinomialExtensionField<F, 4>;
        let narrow = default_koalabear_poseidon2_16;
        let trees = |cap_height| {
            let leaves = PaddingFreeSponge::<_, 24, 16, 8>::new(default_koalabear_poseidon2_24());
            let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(narrow());
            MerkleTreeMmcs::<F, F, _, _, 2, 8>::new(leaves, nodes, cap_height)
        };
        let mut fri =
            FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(trees(2)), 3);
        (fri.log_blowup, fri.max_log_arity, fri.num_queries) = (4, 5, 6);
        (fri.commit_proof_of_work_bits, fri.query_proof_of_work_bits) = (7, 8);
        let pcs = TwoAdicFriPcs::<F, _, _, _>::new(dft, trees(1), fri);
        let challenger = DuplexChallenger::<F, _, 16, 8>::new(narrow());
        let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);

        let reading = Reading::default();
        let read = parameters(&config, &reading, Kind::Uni)?;
        let hashing = hashing(&config, &reading)?;
        assert_eq!(hashing.cap_heights, [1, 2]);
        assert_eq!((read.log_final_poly_len, read.log_blowup), (3, 4));
        assert_eq!((read.max_log_arity, read.queries), (5, 6));
        assert_eq!((read.grinding.fold, read.grinding.query), (7, 8));
        assert_eq!(read.suite, Suite::Poseidon2);
        assert!(hashing.permutations.is_empty(), "the constants differ");
        Ok(())
    }

    #[test]
    fn every_printable_dft_is_read() {
        read_with(NaiveDft).unwrap();
        read_with(Radix2Dit::default()).unwrap();
        read_with(Radix2DitParallel::default()).unwrap();
        read_with(Radix2DFTSmallBatch::new(16)).unwrap();
        read_with(RecursiveDft::new(16)).unwrap();
    }

    #[test]
    fn bowers_is_read_unless_layouts_are_randomised() {
        let reason = "the DFT Radix2Bowers is not supported in a build that reorders struct fields";
        let refusal = (!bowers::READABLE).then(|| Error::unsupported(reason));
        assert_eq!(read_with(Radix2Bowers).err(), refusal);
    }
}
