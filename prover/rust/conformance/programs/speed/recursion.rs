//! Two batches with the shapes of recursion circuits, whose wiring lies in large preprocessed columns.
//!
//! Such a circuit is often proved only once, so each has a second shape that also times the set-up.

use rpp_p3_conformance::case::Suite;

use crate::cell::Cell;
use crate::p3::baby_bear::BabyBear as F;
use crate::p3::batch_stark::{ProverData, StarkInstance, prove_batch, verify_batch};
use crate::p3::uni_stark::StarkGenericConfig;
use crate::projects::Project;
use crate::provers::{Run, Side, sample, timed};
use crate::release::ours;
use crate::rounds::RoundsAir;
use crate::{config, p3, shape_h};

/// The logarithm of the rows, the columns, the preprocessed columns and the lookup messages.
/// The preprocessed values have 33.3 MiB.
const TABLES: [(usize, usize, usize, usize); 6] = [
    (17, 80, 60, 8),
    (15, 64, 24, 8),
    (14, 32, 4, 2),
    (12, 32, 4, 2),
    (10, 20, 2, 2),
    (6, 20, 2, 2),
];

const PROOF: Project = Project {
    name: "recursion-17x80",
    suite: Suite::Poseidon2W16,
    hides: false,
    log_blowup: 3,
    queries: 34,
    set_up: |cell, side| set_up(cell, side, Timed::Proof),
};

const H_LOG_ROWS: usize = 13;

/// Shape H at a reduced height.
pub const H: Project = Project {
    name: "h-13",
    suite: Suite::Poseidon2W8,
    hides: true,
    log_blowup: shape_h::LOG_BLOWUP,
    queries: shape_h::QUERIES,
    set_up: |cell, side| set_up_h(cell, side, Timed::Proof),
};

/// The names of the shapes whose times include the set-up.
pub const H_WITH_SET_UP: &str = "h-13-setup";
pub const WITH_SET_UP: &str = "recursion-setup";

pub const SHAPES: [Project; 4] = [
    PROOF,
    Project {
        name: WITH_SET_UP,
        set_up: |cell, side| set_up(cell, side, Timed::SetUpAndProof),
        ..PROOF
    },
    H,
    Project {
        name: H_WITH_SET_UP,
        set_up: |cell, side| set_up_h(cell, side, Timed::SetUpAndProof),
        ..H
    },
];

#[derive(Clone, Copy, PartialEq)]
enum Timed {
    /// Both sides use Plonky3's set-up, which is made once and is not timed.
    Proof,
    /// Each side uses its own set-up in every run.
    SetUpAndProof,
}

/// Expands to the `Run` of a batch.
macro_rules! run {
    ($config:ident, $airs:ident, $traces:ident, $side:ident, $what:ident) => {{
        let degrees = $airs.map(|air| air.log_rows + $config.is_zk());
        let publics = degrees.map(|_| Vec::new());
        let commit = move |config: &_, side| match side {
            Side::Upstream => ProverData::from_airs_and_degrees(config, &$airs, &degrees),
            Side::Ours => ours::ProverData::from_airs_and_degrees(config, &$airs, &degrees)
                .map(ours::ProverData::into_inner),
        };
        let shared = ($what == Timed::Proof).then(|| commit(&$config, Side::Upstream));
        Box::new(move || {
            let (own, set_up) = timed(|| shared.is_none().then(|| commit(&$config, $side)));
            let data = own.as_ref().or(shared.as_ref()).expect("one set-up exists");
            let data = data.as_ref().expect("set-up failed");
            let traces = $traces.each_ref();
            let instances = StarkInstance::new_multiple(&$airs, &traces, &publics);
            let prove = match $side {
                Side::Upstream => prove_batch,
                Side::Ours => ours::prove_batch,
            };
            let mut sample = sample!(traces, prove(&$config, &instances, data), |proof| {
                verify_batch(&$config, &$airs, &proof, &publics, &data.common)
            });
            sample.prove += set_up;
            sample
        })
    }};
}

fn set_up(cell: Cell, side: Side, what: Timed) -> Run {
    let config = config::stark!(cell, 4, Poseidon2BabyBear, plain);
    let airs = TABLES.map(
        |(log_rows, width, preprocessed, messages)| RoundsAir::<true> {
            log_rows: log_rows + cell.shape.taller,
            width,
            periodic: 0,
            preprocessed,
            messages,
        },
    );
    let traces = airs.map(|air| air.trace::<F>());
    run!(config, airs, traces, side, what)
}

fn set_up_h(cell: Cell, side: Side, what: Timed) -> Run {
    let config = shape_h::config(cell.pow_bits);
    let airs = [shape_h::SboxAir {
        log_rows: H_LOG_ROWS + cell.shape.taller,
        preprocessed: shape_h::PREPROCESSED,
    }];
    let traces = airs.map(|air| air.trace());
    run!(config, airs, traces, side, what)
}
