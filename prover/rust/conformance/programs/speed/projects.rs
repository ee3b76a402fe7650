//! Seven circuits with the shapes, fields and hash suites that public Plonky3 projects use, and Plonky3's own example.

use rpp_p3_conformance::case::Suite;

use crate::cell::Cell;
use crate::provers::{Run, Side, batch, uni};
use crate::release::keccak_air::{KeccakAir, NUM_ROUNDS};
use crate::rounds::RoundsAir;
use crate::{config, p3};

#[derive(Clone, Copy)]
pub struct Project {
    pub name: &'static str,
    pub suite: Suite,
    pub hides: bool,
    pub log_blowup: usize,
    pub queries: usize,
    pub set_up: fn(Cell, Side) -> Run,
}

const fn table<const LOOKUPS: bool>(log_rows: usize, width: usize) -> RoundsAir<LOOKUPS> {
    RoundsAir {
        log_rows,
        width,
        periodic: 0,
        preprocessed: 0,
        messages: if LOOKUPS { 4 } else { 0 },
    }
}

/// The tables of a project.
trait Tables {
    /// Returns them with 2^log times as many rows.
    fn taller(self, log: usize) -> Self;
}

impl<const LOOKUPS: bool> Tables for RoundsAir<LOOKUPS> {
    fn taller(self, log: usize) -> Self {
        Self {
            log_rows: self.log_rows + log,
            ..self
        }
    }
}

impl<T: Tables, const N: usize> Tables for [T; N] {
    fn taller(self, log: usize) -> Self {
        self.map(|table| table.taller(log))
    }
}

/// Expands to a project. `$airs` is one AIR for `uni`, and an array of AIRs for `batch`.
macro_rules! project {
    (
        $name:literal, $field:ty, $degree:literal, $suite:ident, $mode:ident,
        log_blowup: $log_blowup:literal, queries: $queries:literal, $kind:ident: $airs:expr
    ) => {
        Project {
            name: $name,
            suite: Suite::$suite,
            hides: matches!(stringify!($mode).as_bytes(), b"hiding"),
            log_blowup: $log_blowup,
            queries: $queries,
            set_up: |cell, side| {
                type F = $field;
                let config = config::stark!(cell, $degree, $suite, $mode);
                let airs = $airs.taller(cell.shape.taller);
                $kind!(config, side, airs)
            },
        }
    };
}

use p3::baby_bear::BabyBear;
use p3::koala_bear::KoalaBear;

/// The logarithms of the rows, and the columns.
const TEN_TABLES: [(usize, usize); 10] = [
    (15, 240),
    (15, 96),
    (14, 164),
    (14, 64),
    (13, 48),
    (13, 32),
    (12, 120),
    (11, 24),
    (10, 20),
    (8, 20),
];

pub const PROJECTS: [Project; 7] = [
    project!("ten-tables", KoalaBear, 8, Poseidon2W16, plain, log_blowup: 2, queries: 50,
        batch: TEN_TABLES.map(|(log_rows, width)| table::<true>(log_rows, width))),
    project!("lookups-14x50", KoalaBear, 4, Poseidon2W16, plain, log_blowup: 2, queries: 50,
        batch: [RoundsAir { periodic: 4, preprocessed: 8, ..table::<true>(14, 50) }]),
    project!("rounds-13x164", KoalaBear, 4, Keccak, plain, log_blowup: 1, queries: 100,
        uni: table::<false>(13, 164)),
    project!("rounds-10x11920", BabyBear, 5, Keccak, plain, log_blowup: 2, queries: 50,
        uni: table::<false>(10, 11920)),
    project!("masked-9x3086", KoalaBear, 8, Keccak, hiding, log_blowup: 3, queries: 160,
        uni: RoundsAir { periodic: 256, ..table::<false>(9, 3086) }),
    project!("masked-8x343", BabyBear, 5, KeccakBytes, hiding, log_blowup: 3, queries: 48,
        uni: table::<false>(8, 343)),
    project!("masked-7x261", KoalaBear, 4, Poseidon2W16, hiding, log_blowup: 4, queries: 48,
        uni: RoundsAir { periodic: 35, ..table::<false>(7, 261) }),
];

/// Expands to Plonky3's Keccak AIR over BabyBear, with 2^13 rows.
macro_rules! keccak {
    ($name:literal, $suite:ident, $hashes:ident) => {
        Project {
            name: $name,
            suite: Suite::$suite,
            hides: false,
            log_blowup: 1,
            queries: 100,
            set_up: |cell, side| {
                type F = BabyBear;
                let config = config::stark!(cell, 4, $hashes, plain);
                let (air, hashes) = (KeccakAir {}, (1 << (13 + cell.shape.taller)) / NUM_ROUNDS);
                let spare = cell.shape.log_blowup;
                uni!(
                    config,
                    side,
                    air,
                    air.generate_random_trace_rows::<F>(hashes, spare)
                )
            },
        }
    };
}

/// Plonky3's own example, which is the first proof of many users.
pub const KECCAK_EXAMPLE: Project = keccak!("keccak-example", Poseidon2, Poseidon2BabyBearW24);

/// The same proof with the trees of OpenVM's GPU prover.
pub const KECCAK_W16: Project = keccak!("keccak-w16", Poseidon2W16, Poseidon2BabyBear);
