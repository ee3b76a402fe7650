//! A service that keeps the key of a hiding circuit in a struct, and proves from four threads.
//!
//! ```sh
//! cargo run --release --example key -- prove DIR         # sets up the key, or loads it from DIR
//! cargo run --release --example key -- verify DIR        # derives the key, without rpp-node
//! cargo run --release --example key -- verify DIR FILE   # uses the pinned key in FILE
//! ```
//!
//! With `RPP_AS=me`, a cluster makes the proofs.

mod program;

use std::error::Error;
use std::io::ErrorKind;
use std::path::Path;
use std::{fs, thread};

use p3_batch_stark_08::BatchProof;
use p3_field_08::PrimeCharacteristicRing;
use program::{Config, F, LOG_ROWS, Program, config, public_values, trace};
use rpp_p3::v08::{Key, Prover};

const THREADS: u64 = 4;

#[derive(Clone, Debug)]
struct Service {
    key: Key<Config, Program>,
}

impl Service {
    fn start(path: &Path) -> Result<Self, Box<dyn Error>> {
        let prover = Prover::from_env()?;
        let key = match fs::read(path) {
            Ok(saved) => prover.load(config()?, [Program], &saved)?,
            Err(error) if error.kind() == ErrorKind::NotFound => {
                let key = prover.setup(config()?, [Program], &[LOG_ROWS])?;
                fs::write(path, key.to_bytes())?;
                key
            }
            Err(error) => return Err(error.into()),
        };
        Ok(Self { key })
    }

    fn answer(&self, request: u64, secret: F) -> Result<BatchProof<Config>, rpp_p3::Error> {
        self.key.prove(&[trace(secret)], &public_values(request))
    }
}

fn prove(directory: &Path) -> Result<(), Box<dyn Error>> {
    fs::create_dir_all(directory)?;
    let service = Service::start(&directory.join("program.key"))?;
    let threads = Vec::from_iter((0..THREADS).map(|request| {
        let service = service.clone();
        thread::spawn(move || service.answer(request, F::from_u64(42 + request)))
    }));
    for (request, thread) in threads.into_iter().enumerate() {
        let proof = thread.join().map_err(|_| "a thread has panicked")??;
        let bytes = postcard::to_vec(&proof)?;
        fs::write(directory.join(format!("{request}.proof")), bytes)?;
    }
    println!("{THREADS} threads have made their proofs");
    Ok(())
}

/// A verifier never takes its key from the prover. It derives the key, or has a copy that it trusts.
fn verify(directory: &Path, pinned: Option<Vec<u8>>) -> Result<(), Box<dyn Error>> {
    let verifier = Prover::without_engine();
    let key = match pinned {
        None => verifier.setup(config()?, [Program], &[LOG_ROWS])?,
        Some(pinned) => verifier.load(config()?, [Program], &pinned)?,
    };
    for request in 0..THREADS {
        let bytes = fs::read(directory.join(format!("{request}.proof")))?;
        let proof = postcard::from_bytes_exact(&bytes)?;
        key.verify(&proof, &public_values(request))?;
    }
    println!("Plonky3 accepts all {THREADS} proofs");
    Ok(())
}

pub fn run(arguments: &[&str]) -> Result<(), Box<dyn Error>> {
    match *arguments {
        ["prove", directory] => prove(Path::new(directory)),
        ["verify", directory] => verify(Path::new(directory), None),
        ["verify", directory, pinned] => verify(Path::new(directory), Some(fs::read(pinned)?)),
        _ => Err("usage: key prove DIR | key verify DIR [PINNED_KEY]".into()),
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    run(&Vec::from_iter(arguments.iter().map(String::as_str)))
}
