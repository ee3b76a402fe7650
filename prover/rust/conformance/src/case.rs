//! A configuration, a circuit and a witness as plain data. Field elements are canonical integers.

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
pub enum Release {
    V06,
    V07,
    V08,
    V09,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Uni,
    Batch,
}

/// The modulus of Goldilocks.
pub const GOLDILOCKS: u64 = 0xffff_ffff_0000_0001;

/// A base field and the degree of its extension.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    KoalaBear4,
    KoalaBear5,
    KoalaBear8,
    BabyBear4,
    BabyBear5,
    BabyBear8,
    Goldilocks2,
    Goldilocks3,
    Goldilocks5,
}

impl Field {
    fn is_baby_bear(self) -> bool {
        matches!(self, Self::BabyBear4 | Self::BabyBear5 | Self::BabyBear8)
    }

    pub fn is_goldilocks(self) -> bool {
        matches!(
            self,
            Self::Goldilocks2 | Self::Goldilocks3 | Self::Goldilocks5
        )
    }

    /// Returns the size of an element in the files and in a proof.
    pub fn element_bytes(self) -> usize {
        if self.is_goldilocks() { 8 } else { 4 }
    }

    pub fn modulus(self) -> u64 {
        if self.is_goldilocks() {
            GOLDILOCKS
        } else if self.is_baby_bear() {
            2_013_265_921
        } else {
            2_130_706_433
        }
    }

    /// Returns the usual number of partial rounds of Poseidon2 of a width.
    pub fn partial_rounds(self, width: usize) -> usize {
        match (self.is_baby_bear(), width) {
            (_, 8 | 12) => 22,
            (true, 16) => 13,
            (true, _) => 21,
            (false, 16) => 20,
            (false, _) => 23,
        }
    }

    pub fn degree(self) -> usize {
        match self {
            Self::Goldilocks2 => 2,
            Self::Goldilocks3 => 3,
            Self::KoalaBear4 | Self::BabyBear4 => 4,
            Self::KoalaBear5 | Self::BabyBear5 | Self::Goldilocks5 => 5,
            Self::KoalaBear8 | Self::BabyBear8 => 8,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Suite {
    Poseidon2,
    Poseidon2W16,
    Poseidon2W8,
    Poseidon2W12,
    Poseidon2W12W8,
    Keccak,
    KeccakBytes,
    Sha256,
    Blake3,
}

impl Suite {
    /// Returns the widths of the five permutations, or nothing for a suite without Poseidon2.
    pub fn permutation_widths(self) -> &'static [usize] {
        match self {
            Self::Poseidon2 => &[24, 16, 24, 16, 24],
            Self::Poseidon2W16 => &[16; 5],
            Self::Poseidon2W8 => &[8; 5],
            Self::Poseidon2W12 => &[12; 5],
            Self::Poseidon2W12W8 => &[12, 8, 12, 8, 12],
            Self::Keccak | Self::KeccakBytes | Self::Sha256 | Self::Blake3 => &[],
        }
    }
}

/// The part of a configuration that Plonky3 expresses as types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Types {
    pub release: Release,
    pub field: Field,
    pub suite: Suite,
    /// The salt elements of each committed row if FRI hides. With 0, the trees are plain.
    pub salt: Option<usize>,
}

impl Types {
    pub fn hides(self) -> bool {
        self.salt.is_some()
    }

    /// Returns 1 if random rows double the height of every committed trace, and 0 otherwise.
    pub fn log_masking(self) -> usize {
        self.hides().into()
    }
}

/// The proof-of-work bits at the five places. Releases before 0.8 have only the last two.
#[derive(Clone, Copy, Debug, Default)]
pub struct Grinding {
    pub lookup: usize,
    pub out_of_domain: usize,
    pub batch: usize,
    pub fold: usize,
    pub query: usize,
}

/// The round constants of one Poseidon2 permutation, round by round.
#[derive(Clone, Debug)]
pub struct Constants {
    pub initial: Vec<u64>,
    pub internal: Vec<u64>,
    pub terminal: Vec<u64>,
}

/// An operation on the challenger before the proof begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Observe(u64),
    Sample,
}

/// The part of a configuration that Plonky3 expresses as values.
#[derive(Clone, Debug, Default)]
pub struct Scheme {
    pub log_blowup: usize,
    pub log_final_poly_len: usize,
    pub max_log_arity: usize,
    pub num_queries: usize,
    pub cap_height: usize,
    pub fri_cap_height: usize,
    /// The random columns of each committed matrix if FRI hides.
    pub random_codewords: usize,
    pub grinding: Grinding,
    /// The leaves and nodes of the trees over traces, those of FRI's trees, and the transcript.
    /// `None` selects Plonky3's default constants.
    pub permutations: [Option<Constants>; 5],
    /// The initial input of a Keccak challenger.
    pub start_bytes: Vec<u8>,
    pub start_steps: Vec<Step>,
}

/// A node of an expression graph. An operand is the position of an earlier node.
#[derive(Clone, Copy, Debug)]
pub enum Node {
    Constant(u64),
    Main { next: bool, column: usize },
    Preprocessed { next: bool, column: usize },
    Public(usize),
    Periodic(usize),
    First,
    Last,
    Transition,
    Add(usize, usize),
    Sub(usize, usize),
    Mul(usize, usize),
    Neg(usize),
}

/// A tuple of nodes and the node of its multiplicity.
#[derive(Clone, Debug)]
pub struct Message {
    pub fields: Vec<usize>,
    pub count: usize,
    pub weight: u32,
}

#[derive(Clone, Debug)]
pub enum Lookup {
    Local(Vec<Message>),
    Global(String, Message),
    /// Each branch begins with the node of its flag.
    Exclusive(String, Vec<(usize, Message)>),
}

/// One table. Its matrices are stored row by row.
#[derive(Clone, Debug, Default)]
pub struct Table {
    pub log_height: usize,
    pub width: usize,
    /// This is empty if the table is only verified.
    pub trace: Vec<u64>,
    pub preprocessed_width: usize,
    pub preprocessed: Vec<u64>,
    pub publics: Vec<u64>,
    pub periodic: Vec<Vec<u64>>,
    pub main_next: bool,
    pub preprocessed_next: bool,
    pub degree_hint: Option<usize>,
    pub lookup_budget: usize,
    pub nodes: Vec<Node>,
    pub constraints: Vec<usize>,
    pub lookups: Vec<Lookup>,
}

#[derive(Clone, Debug)]
pub struct Case {
    pub types: Types,
    pub kind: Kind,
    pub scheme: Scheme,
    pub tables: Vec<Table>,
}

impl Case {
    /// Returns the most queries that the random rows of every table can hide.
    ///
    /// A table needs two rows for each query and for each base-field element opened in a column.
    pub fn query_budget(&self) -> usize {
        let budget = |table: &Table| {
            let next = table.main_next || table.preprocessed_next || !table.lookups.is_empty();
            let opened = self.types.field.degree() * (1 + usize::from(next));
            ((1usize << table.log_height) / 2).saturating_sub(opened)
        };
        self.tables.iter().map(budget).min().unwrap_or(0)
    }
}
