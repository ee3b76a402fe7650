//! A Tokio service that keeps many jobs in flight on one thread, and collects them again after a restart.
//!
//! ```sh
//! RPP_AS=me cargo run --release --example service -- 64   # answers the requests 0 to 63
//! ```

mod program;

use std::time::Duration;

use p3_batch_stark_08::BatchProof;
use p3_field_08::PrimeCharacteristicRing;
use program::{Config, F, LOG_ROWS, Program, config, public_values, trace};
use rpp_p3::v08::{Key, Prover};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::timeout;

type Failure = Box<dyn std::error::Error + Send + Sync>;
type Proof = BatchProof<Config>;

const TIME_LIMIT: Duration = Duration::from_secs(600);

#[derive(Clone)]
pub struct Service {
    key: Key<Config, Program>,
}

impl Service {
    /// Fails at once if the identity is wrong, or if the circuit cannot be proved.
    pub fn start() -> Result<Self, Box<dyn std::error::Error>> {
        let key = Prover::from_env()?.setup(config()?, [Program], &[LOG_ROWS])?;
        Ok(Self { key })
    }

    /// After a restart, the same request gets the job that the earlier process has submitted.
    pub async fn answer(&self, request: u64, secret: F) -> Result<Proof, Failure> {
        let (key, name) = (self.key.clone(), format!("request-{request}"));
        let submit = move || key.submit_as(&name, &[trace(secret)], &public_values(request));
        let job = spawn_blocking(submit).await??;
        match timeout(TIME_LIMIT, &job).await {
            Ok(proof) => Ok(proof?),
            Err(elapsed) => {
                spawn_blocking(move || job.cancel()).await??;
                Err(elapsed.into())
            }
        }
    }
}

/// Answers so many requests at once, and returns when all of them have their proofs.
pub fn run(requests: u64) -> Result<(), Box<dyn std::error::Error>> {
    let service = Service::start()?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()?;
    runtime.block_on(async {
        let mut answers = JoinSet::new();
        for request in 0..requests {
            let service = service.clone();
            answers.spawn(async move { service.answer(request, F::from_u64(42 + request)).await });
        }
        while let Some(answer) = answers.join_next().await {
            answer?.map_err(|failure| failure.to_string())?;
        }
        println!("all {requests} requests have their proofs");
        Ok(())
    })
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let requests = std::env::args().nth(1).ok_or("usage: service REQUESTS")?;
    run(requests.parse()?)
}
