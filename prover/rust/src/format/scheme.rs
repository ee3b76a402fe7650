//! The parts of a definition and a statement that come from the configuration.

use super::Put;
use super::prime::Prime;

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
    Poseidon2Width8 = 6,
    Poseidon2Width12 = 7,
    /// Leaves of width 12, and nodes of width 8.
    Poseidon2Width12And8 = 8,
}

impl Suite {
    pub(crate) fn is_poseidon2(self) -> bool {
        self.widths().is_some()
    }

    /// Returns the widths of Poseidon2 in the leaves and in the nodes.
    pub(crate) fn widths(self) -> Option<[usize; 2]> {
        match self {
            Self::Poseidon2 => Some([24, 16]),
            Self::Poseidon2Width16 => Some([16, 16]),
            Self::Poseidon2Width8 => Some([8, 8]),
            Self::Poseidon2Width12 => Some([12, 12]),
            Self::Poseidon2Width12And8 => Some([12, 8]),
            Self::Keccak | Self::KeccakBytes | Self::Sha256 | Self::Blake3 => None,
        }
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
    Duplex8 = 5,
    Duplex12 = 6,
}

impl Challenger {
    pub(crate) fn is_duplex(self) -> bool {
        self.width().is_some()
    }

    /// Returns the width of Poseidon2 in a duplex challenger.
    pub(crate) fn width(self) -> Option<usize> {
        match self {
            Self::Duplex24 => Some(24),
            Self::Duplex16 => Some(16),
            Self::Duplex12 => Some(12),
            Self::Duplex8 => Some(8),
            Self::Keccak | Self::Sha256 | Self::Blake3 => None,
        }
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

    /// Returns the logarithm of the number of committed rows for each row of a table.
    pub(crate) fn log_cosets(&self) -> u32 {
        self.log_blowup.saturating_add(self.log_masking())
    }

    /// Returns the number of salt elements in each leaf.
    pub(crate) fn salt(&self) -> u32 {
        self.hiding.map_or(0, |hiding| hiding.salt)
    }
}

/// The parameters of hiding FRI.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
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
    /// Whether this revision of Plonky3 lowers a cap until it binds every table.
    pub lowers_cap: bool,
    /// Either none or five permutations.
    pub permutations: Vec<Permutation>,
    /// The problem, if one of the permutations is weakened.
    pub weakness: Option<String>,
    pub start: Transcript,
}

/// The round constants of a Poseidon2 permutation, as the words of their elements.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Permutation {
    pub initial: Vec<u32>,
    pub internal: Vec<u32>,
    pub terminal: Vec<u32>,
}

/// The challenger before the proof begins.
#[derive(Clone, Hash)]
pub(crate) struct Transcript {
    pub state: Vec<u32>,
    pub input: Vec<u8>,
    pub output: Vec<u8>,
}

/// Appends the fields of a definition from `format` to the last one before the tables.
pub(super) fn put_scheme(out: &mut Vec<u8>, parameters: &Parameters, hashing: &Hashing) {
    let (prime, grinding) = (parameters.prime, &parameters.grinding);
    out.word(parameters.format);
    out.word(parameters.kind as u32);
    out.extend(&(prime as u64).to_le_bytes()[..4 * prime.words()]);
    for word in [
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
        out.elements(prime, &permutation.initial);
        out.elements(prime, &permutation.internal);
        out.elements(prime, &permutation.terminal);
    });
    let always = (prime == Prime::Goldilocks).then(Hiding::default);
    if let Some(hiding) = parameters.hiding.or(always) {
        for word in [hiding.random_codewords, hiding.salt, hiding.salt] {
            out.word(word);
        }
    }
}
