//! A hiding batch that falls back stays out of the deadlock of upstream's parallel prover.

use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_batch_stark_08::{ProverData, StarkInstance, verify_batch};
use p3_maybe_rayon_08::prelude::current_num_threads;
use rayon_core::ThreadPoolBuilder;
use rpp_p3::v08::prove_batch;

use crate::hiding::config;
use crate::isolation::Isolated;
use crate::v08::circuits::{F, Port, ROWS};

/// An AIR that records the smallest pool in which it is evaluated.
#[derive(Clone)]
struct Probe<'a>(&'a AtomicUsize);

impl BaseAir<F> for Probe<'_> {
    fn width(&self) -> usize {
        3
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Probe<'_> {
    fn eval(&self, builder: &mut AB) {
        self.0.fetch_min(current_num_threads(), SeqCst);
        let main = builder.main();
        let row = main.current_slice();
        builder.assert_eq(row[2], row[0] + row[1]);
    }
}

/// Proves a hiding batch, and returns the number of threads that the prover had.
fn threads_for(tables: usize) -> usize {
    let (config, trace) = (config(4, 2), Port::trace(0..ROWS));
    let threads = AtomicUsize::new(usize::MAX);
    let airs = vec![Probe(&threads); tables];
    let instances = Vec::from_iter(airs.iter().map(|air| StarkInstance {
        air,
        trace: &trace,
        public_values: Vec::new(),
    }));
    let data = ProverData::from_instances(&config, &instances).unwrap();
    let proof = prove_batch(&config, &instances, &data).unwrap();
    verify_batch(&config, &airs, &proof, &vec![vec![]; tables], &data.common).unwrap();
    threads.load(SeqCst)
}

#[test]
#[ignore = "needs the feature p3-maybe-rayon-08/parallel"]
fn a_batch_that_could_deadlock_falls_back_on_one_thread() {
    let without_engine = Isolated::new()
        .env("RAYON_NUM_THREADS", "4")
        .env("RPP_NODE", "/no/such/engine");
    without_engine.warns(&["falling back", "only one thread"], || {
        assert_eq!(threads_for(6), 1);
        assert_eq!(current_num_threads(), 4);
        let pool = ThreadPoolBuilder::new().build().unwrap();
        assert_eq!(pool.join(|| threads_for(6), || threads_for(1)), (1, 1));
    });
}
