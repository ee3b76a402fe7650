//! Reads the caller's configuration. Every call reads it anew, so nothing can be stale.

use std::any::{Any, TypeId};
use std::fmt::Debug;
use std::ops::Range;
use std::sync::LazyLock;

use p3::baby_bear::{default_babybear_poseidon2_16, default_babybear_poseidon2_24};
use p3::koala_bear::{default_koalabear_poseidon2_16, default_koalabear_poseidon2_24};
use p3::maybe_rayon::prelude::{IntoParallelIterator, current_num_threads};
use p3::uni_stark::{StarkGenericConfig, Val};

use super::api::{FORMAT, outer_grinding};
use super::known::{Known, Type, recognise};
use super::p3;
use crate::debug_text::Fields;
use crate::format::scheme::{
    Challenger, Grinding, Hashing, Hiding, Kind, Parameters, Permutation, Prime, Suite, Transcript,
};
use crate::format::{as_bytes, saturate};
use crate::{Error, warning};

const FRI_FIELDS: &[&str] = &[
    "log_blowup",
    "log_final_poly_len",
    "max_log_arity",
    "num_queries",
    "batch_proof_of_work_bits",
    "commit_proof_of_work_bits",
    "query_proof_of_work_bits",
    "num_random_codewords",
];

const HASH_FIELDS: &[&str] = &[
    "cap_height",
    "initial",
    "internal_constants",
    "terminal",
    "sponge_state",
    "input_buffer",
    "output_buffer",
];

fn known<SC: StarkGenericConfig>() -> Result<Known, Error> {
    recognise(
        Type::of::<Val<SC>>(),
        Type::of::<SC::Challenge>(),
        Type::of::<SC::Pcs>(),
        Type::of::<SC::Challenger>(),
    )
}

/// Recognises a configuration and reads its numbers.
pub(super) fn parameters<SC: StarkGenericConfig>(
    config: &SC,
    kind: Kind,
) -> Result<Parameters, Error> {
    let known = known::<SC>()?;
    if config.is_zk() != usize::from(known.pcs.salt.is_some()) {
        return Err(Error::unsupported(
            "a configuration whose `is_zk` contradicts its PCS is not supported",
        ));
    }
    let pcs = known.pcs.viewer.view(config.pcs());
    read_parameters(&known, pcs, kind, outer_grinding(config))
}

/// Reads the cap heights, the round constants and the start of the transcript.
pub(super) fn hashing<SC: StarkGenericConfig>(config: &SC) -> Result<Hashing, Error> {
    let known = known::<SC>()?;
    let challenger = config.initialise_challenger();
    let pcs = known.pcs.viewer.view(config.pcs());
    read_hashing(&known, pcs, known.challenger_viewer.view(&challenger))
}

/// Returns the size of the current rayon pool, if upstream's feature `parallel` is on.
pub(super) fn pool_size() -> Option<usize> {
    // Without the feature, upstream's parallel iterator over a range is the range itself.
    let serial = (0..0usize).into_par_iter().type_id() == TypeId::of::<Range<usize>>();
    (!serial).then(current_num_threads)
}

fn read_parameters(
    known: &Known,
    pcs: &dyn Debug,
    kind: Kind,
    [lookup, out_of_domain]: [usize; 2],
) -> Result<Parameters, Error> {
    let fields = Fields::read(format_args!("{pcs:.0?}"), FRI_FIELDS);
    let hiding = known
        .pcs
        .salt
        .map(|salt| read_hiding(&fields, known.degree, salt));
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

fn read_hiding(fields: &Fields, degree: u32, salt: u32) -> Result<Hiding, Error> {
    let random_codewords = fields.number("num_random_codewords")?;
    if random_codewords < degree {
        return Err(Error::Invalid {
            reason: format!(
                "hiding FRI has {random_codewords} random codewords, \
                 but an extension of degree {degree} needs at least {degree}"
            ),
            remedy: "Give HidingFriPcs more random codewords.".into(),
        });
    }
    if salt == 0 {
        warning::once(
            "the Merkle trees do not hide, because HidingFriPcs is used over MerkleTreeMmcs, \
             whose leaves have no salts. Use MerkleTreeHidingMmcs for zero-knowledge proofs.",
        );
    }
    Ok(Hiding {
        random_codewords,
        salt,
    })
}

fn read_hashing(known: &Known, pcs: &dyn Debug, challenger: &dyn Debug) -> Result<Hashing, Error> {
    let fields = Fields::read(format_args!("{pcs:?} {challenger:?}"), HASH_FIELDS);
    let cap_heights = fields.numbers("cap_height")?;
    let ([input], [output]) = (
        fields.lists("input_buffer")?,
        fields.lists("output_buffer")?,
    );
    if known.challenger == Challenger::Keccak {
        let bytes = |list: &[u32]| list.iter().map(|&byte| byte as u8).collect();
        let start = Transcript {
            state: Vec::new(),
            input: bytes(input),
            output: bytes(output),
        };
        return Ok(Hashing {
            cap_heights,
            permutations: Vec::new(),
            start,
        });
    }

    let prime = known.prime;
    let [mut state] = fields.lists("sponge_state")?;
    if state.iter().all(|&value| value == 0) {
        state = &[];
    }
    let bytes = |list| as_bytes(&prime.montgomery(list)).to_vec();
    let start = Transcript {
        state: prime.montgomery(state),
        input: bytes(input),
        output: bytes(output),
    };

    let mut permutations = permutations::<5>(&fields, prime)?;
    if are_default(known, &permutations) {
        permutations.clear();
    }
    Ok(Hashing {
        cap_heights,
        permutations,
        start,
    })
}

fn permutations<const N: usize>(fields: &Fields, prime: Prime) -> Result<Vec<Permutation>, Error> {
    let initial = fields.lists::<N>("initial")?;
    let internal = fields.lists::<N>("internal_constants")?;
    let terminal = fields.lists::<N>("terminal")?;
    let permutation = |i: usize| Permutation {
        initial: prime.montgomery(initial[i]),
        internal: prime.montgomery(internal[i]),
        terminal: prime.montgomery(terminal[i]),
    };
    Ok((0..N).map(permutation).collect())
}

/// Reports whether all five permutations have upstream's default constants.
fn are_default(known: &Known, five: &[Permutation]) -> bool {
    fn read(pair: &dyn Debug, prime: Prime) -> Vec<Permutation> {
        let fields = Fields::read(format_args!("{pair:?}"), HASH_FIELDS);
        permutations::<2>(&fields, prime).unwrap_or_default()
    }
    static KOALA_BEAR: LazyLock<Vec<Permutation>> = LazyLock::new(|| {
        let pair = (
            default_koalabear_poseidon2_16(),
            default_koalabear_poseidon2_24(),
        );
        read(&pair, Prime::KoalaBear)
    });
    static BABY_BEAR: LazyLock<Vec<Permutation>> = LazyLock::new(|| {
        let pair = (
            default_babybear_poseidon2_16(),
            default_babybear_poseidon2_24(),
        );
        read(&pair, Prime::BabyBear)
    });

    let defaults = match known.prime {
        Prime::KoalaBear => &KOALA_BEAR,
        Prime::BabyBear => &BABY_BEAR,
    };
    let [narrow, wide] = &defaults[..] else {
        return false;
    };
    let leaves = if known.suite == Suite::Poseidon2 {
        wide
    } else {
        narrow
    };
    let transcript = if known.challenger == Challenger::Duplex24 {
        wide
    } else {
        narrow
    };
    five.iter().eq([leaves, narrow, leaves, narrow, transcript])
}
