//! The shapes and hash suites that are measured.

use std::fmt;

use rpp_p3_conformance::case::Suite;
use rpp_p3_conformance::flags::Flags;

use crate::projects::{KECCAK_EXAMPLE, KECCAK_W16, PROJECTS, Project};
use crate::{recursion, release};

#[derive(Clone, Copy)]
pub enum Circuit {
    /// Plonky3's Poseidon2 AIR with eight permutations in a row, proved by uni-stark.
    Poseidon2,
    /// Plonky3's Keccak-f AIR, proved by uni-stark.
    Keccak,
    /// A table of cubic constraints and lookup messages, proved by batch-stark.
    Cubic {
        width: usize,
        messages: usize,
        periodic: usize,
    },
    /// A circuit that has its own heights and configuration.
    Project(Project),
}

#[derive(Clone, Copy)]
pub struct Shape {
    group: &'static str,
    pub hides: bool,
    pub circuit: Circuit,
    pub log_rows: usize,
    pub log_blowup: usize,
    /// Every table has 2^taller times its usual rows.
    pub taller: usize,
}

impl Shape {
    pub const fn wide(circuit: Circuit, log_rows: usize) -> Self {
        Self {
            group: "wide",
            hides: false,
            circuit,
            log_rows,
            log_blowup: 1,
            taller: 0,
        }
    }

    const fn boundary(circuit: Circuit, log_rows: usize) -> Self {
        Self {
            group: "boundary",
            ..Self::wide(circuit, log_rows)
        }
    }

    const fn cubic(
        group: &'static str,
        log_rows: usize,
        width: usize,
        messages: usize,
        log_blowup: usize,
    ) -> Self {
        Self {
            group,
            hides: false,
            circuit: Circuit::Cubic {
                width,
                messages,
                periodic: 0,
            },
            log_rows,
            log_blowup,
            taller: 0,
        }
    }

    const fn hiding(
        log_rows: usize,
        width: usize,
        messages: usize,
        periodic: usize,
        log_blowup: usize,
    ) -> Self {
        Self {
            group: "hiding",
            hides: true,
            circuit: Circuit::Cubic {
                width,
                messages,
                periodic,
            },
            log_rows,
            log_blowup,
            taller: 0,
        }
    }

    fn project(project: Project) -> Self {
        Self {
            group: "projects",
            hides: false,
            circuit: Circuit::Project(project),
            log_rows: 0,
            log_blowup: project.log_blowup,
            taller: 0,
        }
    }

    /// Reports whether this build has a prover for the shape with a suite.
    fn has(&self, suite: Suite) -> bool {
        match self.circuit {
            Circuit::Project(project) => suite == project.suite,
            _ if self.is_goldilocks() => release::GOLDILOCKS_SUITES.contains(&suite),
            _ => {
                release::SUITES.contains(&suite) && (!self.hides || HIDING_SUITES.contains(&suite))
            }
        }
    }

    /// Reports whether the proof has masks. The field `hides` leaves that question to a project.
    pub fn is_masked(&self) -> bool {
        match self.circuit {
            Circuit::Project(project) => project.hides,
            _ => self.hides,
        }
    }

    pub fn is_project(&self) -> bool {
        self.group == "projects"
    }

    pub fn is_goldilocks(&self) -> bool {
        self.group == GOLDILOCKS
    }

    pub fn queries(&self) -> usize {
        match self.circuit {
            Circuit::Project(project) => project.queries,
            _ if self.hides => 48,
            _ => 100usize.div_ceil(self.log_blowup),
        }
    }

    pub fn name(&self) -> String {
        match self.taller {
            0 => self.usual_name(),
            taller => format!("{}+{taller}", self.usual_name()),
        }
    }

    fn usual_name(&self) -> String {
        match self.circuit {
            Circuit::Cubic { width, .. } if self.is_goldilocks() => {
                let mode = if self.hides { "hiding-" } else { "" };
                format!("gl-{mode}{}x{width}", self.log_rows)
            }
            Circuit::Cubic { width, .. } if self.hides => {
                format!("hiding-{}x{width}", self.log_rows)
            }
            Circuit::Project(project) => project.name.into(),
            Circuit::Poseidon2 => format!("poseidon2-{}", self.log_rows),
            Circuit::Keccak => format!("keccak-f-{}", self.log_rows),
            Circuit::Cubic { width, .. } => format!("cubic-{}x{width}", self.log_rows),
        }
    }
}

const MOST_TALLER: usize = 16;

/// The only group whose field is Goldilocks, with the extension of degree 2.
const GOLDILOCKS: &str = "goldilocks";

const SHAPES: [Shape; 29] = [
    Shape::wide(Circuit::Poseidon2, 15),
    Shape::wide(Circuit::Poseidon2, 17),
    Shape::wide(Circuit::Keccak, 14),
    Shape::wide(Circuit::Keccak, 16),
    Shape::cubic("narrow", 7, 261, 0, 4),
    Shape::cubic("narrow", 10, 50, 8, 1),
    Shape::cubic("narrow", 14, 50, 8, 1),
    Shape::cubic("narrow", 17, 50, 8, 1),
    Shape::cubic("narrow", 14, 261, 0, 4),
    Shape::cubic("narrow", 16, 64, 0, 3),
    Shape::cubic("narrow", 18, 16, 16, 2),
    Shape::cubic("narrow", 20, 4, 0, 1),
    Shape::cubic("narrow", 20, 8, 0, 2),
    Shape::cubic("tiny", 3, 3, 0, 1),
    Shape::cubic("tiny", 6, 8, 2, 2),
    Shape::cubic("tiny", 12, 8, 0, 1),
    Shape {
        group: "tiny",
        ..Shape::wide(Circuit::Keccak, 5)
    },
    // These lie on both sides of the size from which the crate uses the engine.
    Shape::boundary(Circuit::Keccak, 11),
    Shape::boundary(Circuit::Keccak, 12),
    Shape::boundary(Circuit::Keccak, 13),
    Shape::boundary(Circuit::Poseidon2, 13),
    Shape::cubic("boundary", 15, 50, 8, 1),
    Shape::cubic("boundary", 16, 8, 0, 1),
    Shape::hiding(7, 261, 0, 35, 4),
    HIDING_WIDE,
    Shape::hiding(17, 50, 8, 0, 3),
    Shape::cubic(GOLDILOCKS, 16, 64, 0, 3),
    Shape::cubic(GOLDILOCKS, 20, 8, 0, 2),
    Shape {
        group: GOLDILOCKS,
        ..Shape::hiding(15, 50, 8, 0, 3)
    },
];

/// The shape that the engine must also prove in half of Plonky3's memory.
pub const HIDING_WIDE: Shape = Shape::hiding(14, 261, 0, 0, 4);

/// The suites for which hiding provers are compiled.
pub const HIDING_SUITES: [Suite; 2] = [Suite::Poseidon2W16, Suite::Keccak];

const SUITES: [(&str, Suite); 7] = [
    ("poseidon2", Suite::Poseidon2),
    ("poseidon2-w16", Suite::Poseidon2W16),
    ("poseidon2-w8", Suite::Poseidon2W8),
    ("keccak", Suite::Keccak),
    ("keccak-bytes", Suite::KeccakBytes),
    ("sha256", Suite::Sha256),
    ("blake3", Suite::Blake3),
];

/// The grinding of rpp-node's profile `bench`.
pub const BENCH_POW_BITS: usize = 16;

#[derive(Clone, Copy)]
pub struct Cell {
    pub shape: Shape,
    pub suite: Suite,
    pub pow_bits: usize,
}

impl Cell {
    /// Takes the flags that choose cells.
    pub fn chosen(flags: &mut Flags) -> Result<Vec<Self>, String> {
        let recursion = recursion::SHAPES.map(|project| Shape {
            group: "recursion",
            ..Shape::project(project)
        });
        let example = [Shape {
            group: "example",
            ..Shape::project(KECCAK_EXAMPLE)
        }];
        let peer = [Shape {
            group: "peer",
            ..Shape::project(KECCAK_W16)
        }];
        let all = [
            &SHAPES[..],
            &PROJECTS.map(Shape::project),
            &example,
            &peer,
            &recursion,
        ]
        .concat();
        let shapes = choose(flags, "--shapes", &all, |wanted| shapes_named(&all, wanted))?;
        let suites = choose(flags, "--suites", &SUITES, |wanted| {
            named("--suites", &SUITES, wanted, |s| vec![s.0.into()])
        })?;
        let pow_bits = flags.take("--pow-bits")?;
        let mut cells = Vec::new();
        for shape in shapes {
            // Grinding would hide the fixed cost of a call, which the tiny shapes measure.
            let usual = if shape.group == "tiny" {
                0
            } else {
                BENCH_POW_BITS
            };
            let pow_bits = pow_bits.unwrap_or(usual);
            let suites = suites
                .iter()
                .map(|named| named.1)
                .filter(|&suite| shape.has(suite));
            cells.extend(suites.map(|suite| Self {
                shape,
                suite,
                pow_bits,
            }));
        }
        if cells.is_empty() {
            return Err("This build has none of these shapes with these suites.".into());
        }
        Ok(cells)
    }

    pub fn suite_name(&self) -> &'static str {
        let named = SUITES.iter().find(|(_, suite)| *suite == self.suite);
        named.expect("every suite has a name").0
    }
}

impl fmt::Display for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:15} | {:13}", self.shape.name(), self.suite_name())
    }
}

/// Returns the items that a flag names, or all of them without the flag.
fn choose<T: Copy>(
    flags: &mut Flags,
    flag: &str,
    all: &[T],
    find: impl Fn(&str) -> Result<Vec<T>, String>,
) -> Result<Vec<T>, String> {
    let Some(list) = flags.take::<String>(flag)? else {
        return Ok(all.to_vec());
    };
    let found: Result<Vec<_>, _> = list.split(',').map(find).collect();
    Ok(found?.concat())
}

/// Returns the items that have a name. The last name of an item is its own.
fn named<T: Copy>(
    flag: &str,
    all: &[T],
    wanted: &str,
    names: fn(&T) -> Vec<String>,
) -> Result<Vec<T>, String> {
    let has_name = |item: &&T| names(item).iter().any(|name| name == wanted);
    let found = Vec::from_iter(all.iter().filter(has_name).copied());
    if found.is_empty() {
        let known: Vec<_> = all.iter().filter_map(|item| names(item).pop()).collect();
        return Err(format!(
            "{flag} has no {wanted:?}; there are {}",
            known.join(", ")
        ));
    }
    Ok(found)
}

/// Returns the shapes that have a name, which may end with `+N` for 2^N times as many rows.
fn shapes_named(all: &[Shape], wanted: &str) -> Result<Vec<Shape>, String> {
    let (name, taller) = wanted.split_once('+').unwrap_or((wanted, "0"));
    let taller = (taller.parse().ok())
        .filter(|&taller| taller <= MOST_TALLER)
        .ok_or_else(|| format!("{wanted:?} must end with a number up to {MOST_TALLER}"))?;
    let shapes = named("--shapes", all, name, |s| vec![s.group.into(), s.name()])?;
    let enlarged = shapes.into_iter().map(|shape| Shape { taller, ..shape });
    Ok(enlarged.collect())
}
