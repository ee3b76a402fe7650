//! Broken traces and arguments that do not fit together.

use std::panic::{AssertUnwindSafe, catch_unwind};

use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use rpp_p3::Error;
use rpp_p3::v08::{Prover, prove, prove_with_preprocessed};

use crate::isolation::{Isolated, assert_outcomes};
use crate::v08::circuits::{Counter, F, PLAIN, PREPROCESSED, Port, ROWS, config};

const SECRET: usize = 987_654_321;

/// Returns a trace whose square in row 5 is wrong.
fn broken_trace() -> RowMajorMatrix<F> {
    let mut trace = Counter::trace();
    trace.row_mut(5)[1] = F::from_usize(SECRET);
    trace
}

fn place(error: Error) -> ([Option<usize>; 3], Option<String>) {
    assert!(
        !format!("{error:?}").contains(&SECRET.to_string()),
        "{error:?}"
    );
    match error {
        Error::Unsatisfied {
            table,
            row,
            constraint,
            bus,
            ..
        } => ([table, row, constraint], bus),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_broken_trace_is_located() {
    let (config, prover) = (config(), Prover::local().unwrap());
    let error = prover
        .prove(&config, &PLAIN, broken_trace(), &[F::ZERO])
        .err()
        .unwrap();
    assert_eq!(place(error), ([Some(0), Some(5), Some(1)], None));

    let mut traces = [Port::trace(0..ROWS), Port::trace(0..ROWS)];
    traces[1].row_mut(9)[2] = F::from_usize(SECRET);
    let (instances, data) = Port::batch(&config, &traces);
    let error = prover
        .prove_batch(&config, &instances, &data)
        .err()
        .unwrap();
    assert_eq!(place(error), ([Some(1), Some(9), Some(1)], None));
}

#[test]
fn an_unbalanced_bus_is_named() {
    let config = config();
    let traces = [Port::trace(0..ROWS), Port::trace((1..ROWS).chain([SECRET]))];
    let (instances, data) = Port::batch(&config, &traces);
    let error = Prover::local()
        .unwrap()
        .prove_batch(&config, &instances, &data)
        .err()
        .unwrap();
    assert_eq!(place(error).1.as_deref(), Some("wire"));
}

/// Requires the same proof, error or panic from both provers.
fn assert_behaves_as_upstream(air: &Counter, trace: &RowMajorMatrix<F>, publics: &[F]) {
    let [ours, theirs] = [prove, p3_uni_stark_08::prove].map(|prove| {
        catch_unwind(AssertUnwindSafe(|| {
            let proof = prove(&config(), air, trace.clone(), publics);
            proof
                .map(|proof| postcard::to_vec(&proof))
                .map_err(|error| error.to_string())
        }))
        .map_err(|panic| panic.downcast_ref::<String>().cloned())
    });
    assert_eq!(ours, theirs);
}

#[test]
fn no_invalid_proof_of_upstream_is_returned() {
    // Upstream's prover notices a broken trace in a debug build, but it never notices a wrong commitment.
    for (name, value, warnings) in [
        ("RPP_FALLBACK", "on", &[][..]),
        ("RPP_FALLBACK", "unsupported", &["E236-preprocessed-values"]),
        ("RPP_NODE", "./absent", &[]),
    ] {
        let stderr = Isolated::new().env(name, value).warns(warnings, || {
            let (config, trace) = (config(), Counter::trace());
            let mut data = Counter::setup(&config);
            data.commitment = Vec::from_iter(data.commitment.roots().iter().rev().copied()).into();
            let prove =
                || prove_with_preprocessed(&config, &PREPROCESSED, trace, &[F::ZERO], Some(&data));
            assert!(catch_unwind(AssertUnwindSafe(prove)).is_err());
        });
        assert!(stderr.contains("has made an invalid proof"), "{stderr}");
    }
}

#[test]
fn after_invalid_arguments_upstream_behaves_as_always() {
    let causes = [
        "has 3 rows, which is not a power of two",
        "has 0 rows",
        "has 1 columns, but its AIR has 2",
        "has 0 public values, but its AIR has 1",
        "has preprocessed columns, but no data for them",
        "has a period that is not a power of two up to its height",
    ];
    Isolated::new()
        .env("RPP_FALLBACK", "unsupported")
        .warns(&causes, || {
            let (valid, publics) = (Counter::trace(), [F::ZERO]);
            let part =
                |cells: usize, width| RowMajorMatrix::new(valid.values[..cells].to_vec(), width);
            assert_behaves_as_upstream(&PLAIN, &part(6, 2), &publics);
            assert_behaves_as_upstream(&PLAIN, &part(0, 2), &publics);
            assert_behaves_as_upstream(&PLAIN, &part(8, 1), &publics);
            assert_behaves_as_upstream(&PLAIN, &valid, &[]);
            assert_behaves_as_upstream(&PREPROCESSED, &valid, &publics);
            assert_behaves_as_upstream(&PLAIN, &part(2, 2), &publics);
            assert_outcomes([0, 0, 6]);
        });
}
