//! The parts of a definition and a statement that come from the configuration.

use super::Put;

/// A supported base field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u32)]
pub(crate) enum Prime {
    KoalaBear = 2_130_706_433,
    BabyBear = 2_013_265_921,
}

impl Prime {
    /// Converts canonical values to Montgomery words.
    pub(crate) fn montgomery(self, values: &[u32]) -> Vec<u32> {
        let convert = |&value: &u32| ((u64::from(value) << 32) % self as u64) as u32;
        values.iter().map(convert).collect()
    }
}

/// The hash functions of the Merkle trees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suite {
    Poseidon2 = 0,
    Keccak = 1,
    Poseidon2Width16 = 2,
    KeccakBytes = 3,
    #[allow(dead_code, reason = "the hash is optional")]
    Sha256 = 4,
    #[allow(dead_code, reason = "the hash is optional")]
    Blake3 = 5,
}

impl Suite {
    pub(crate) fn is_poseidon2(self) -> bool {
        matches!(self, Self::Poseidon2 | Self::Poseidon2Width16)
    }
}

/// The construction of the transcript.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Challenger {
    Duplex24 = 0,
    Keccak = 1,
    Duplex16 = 2,
    #[allow(dead_code, reason = "the hash is optional")]
    Sha256 = 3,
    #[allow(dead_code, reason = "the hash is optional")]
    Blake3 = 4,
}

impl Challenger {
    pub(crate) fn is_duplex(self) -> bool {
        matches!(self, Self::Duplex24 | Self::Duplex16)
    }
}

/// The prover whose proof is wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Batch = 0,
    Uni = 1,
}

/// The part of a configuration that decides the cost of a proof.
#[derive(Clone, Debug)]
pub(crate) struct Parameters {
    pub format: u32,
    pub kind: Kind,
    pub prime: Prime,
    pub degree: u32,
    pub suite: Suite,
    pub challenger: Challenger,
    pub log_blowup: u32,
    pub log_final_poly_len: u32,
    pub max_log_arity: u32,
    pub queries: u32,
    pub grinding: Grinding,
    pub hiding: Option<Hiding>,
}

impl Parameters {
    /// Returns 1 if the committed polynomials have twice the rows of the traces, and otherwise 0.
    pub(crate) fn log_masking(&self) -> u32 {
        self.hiding.is_some().into()
    }

    /// Returns the number of salt elements in each leaf.
    pub(crate) fn salt(&self) -> u32 {
        self.hiding.map_or(0, |hiding| hiding.salt)
    }
}

/// The parameters of hiding FRI.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Hiding {
    pub random_codewords: u32,
    /// The salt elements in each leaf, which are as many in FRI's trees as in the others.
    pub salt: u32,
}

/// The proof-of-work bits before each kind of challenge.
#[derive(Clone, Debug, Default)]
pub(crate) struct Grinding {
    pub lookup: u32,
    pub out_of_domain: u32,
    pub batching: u32,
    pub fold: u32,
    pub query: u32,
}

/// The rest of a configuration.
#[derive(Clone)]
pub(crate) struct Hashing {
    /// The cap heights of the trees over traces and of FRI's trees.
    pub cap_heights: [u32; 2],
    /// Either none or five permutations.
    pub permutations: Vec<Permutation>,
    pub start: Transcript,
}

/// The round constants of a Poseidon2 permutation, as Montgomery words.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Permutation {
    pub initial: Vec<u32>,
    pub internal: Vec<u32>,
    pub terminal: Vec<u32>,
}

/// The challenger before the proof begins.
#[derive(Clone)]
pub(crate) struct Transcript {
    pub state: Vec<u32>,
    pub input: Vec<u8>,
    pub output: Vec<u8>,
}

/// Appends the fields of a definition from `format` to the last one before the tables.
pub(super) fn put_scheme(out: &mut Vec<u8>, parameters: &Parameters, hashing: &Hashing) {
    let grinding = &parameters.grinding;
    for word in [
        parameters.format,
        parameters.kind as u32,
        parameters.prime as u32,
        parameters.degree,
        parameters.suite as u32,
        parameters.challenger as u32,
        parameters.log_blowup,
        parameters.log_final_poly_len,
        parameters.max_log_arity,
        parameters.queries,
        hashing.cap_heights[0],
        hashing.cap_heights[1],
        grinding.lookup,
        grinding.out_of_domain,
        grinding.batching,
        grinding.fold,
        grinding.query,
    ] {
        out.word(word);
    }
    out.list(&hashing.permutations, |out, permutation| {
        out.words(&permutation.initial);
        out.words(&permutation.internal);
        out.words(&permutation.terminal);
    });
    if let Some(hiding) = parameters.hiding {
        for word in [hiding.random_codewords, hiding.salt, hiding.salt] {
            out.word(word);
        }
    }
}
