//! Times the first call and the later calls of a process, for Plonky3 and for each place where rpp-p3 can prove.
//!
//! An engine chooses its device when it starts, so each prover has a process of its own.

use std::hash::{DefaultHasher, Hash, Hasher};

use rpp_p3_conformance::flags::Flags;

use crate::cell::Cell;
use crate::child;
use crate::p3::maybe_rayon::prelude::current_num_threads;
use crate::provers::{Side, set_up};
use crate::time::{geometric_mean, median};

pub const CHILD_COMMAND: &str = "calls-of-one-prover";

/// The mean covers the cells for which a later call takes the first prover longer than this.
const HEAVY_SECONDS: f64 = 1.0;

struct Calls {
    /// The checksum of the last proof.
    proof: u64,
    first: f64,
    /// Without later calls, the first call stands for them.
    later: Vec<f64>,
}

pub fn run(mut flags: Flags) -> Result<(), String> {
    let cells = Cell::chosen(&mut flags)?;
    let provers: String = flags.take("--provers")?.unwrap_or("plonky3,cpu".into());
    let provers = Vec::from_iter(provers.split(','));
    let count = flags.take("--calls")?.unwrap_or(5usize);
    flags.finish()?;

    println!(
        "{} threads. Later calls: the median of {count}, with the range. The ratios are to {}.\n",
        current_num_threads(),
        provers[0]
    );
    println!("| shape | suite | prover | first ms | ratio | later ms | range | ratio |");
    println!("|---|---|---|---:|---:|---:|---:|---:|");
    let mut heavy_ratios = vec![Vec::new(); provers.len()];
    for cell in cells {
        let mut reference = None;
        for (prover, ratios) in provers.iter().zip(&mut heavy_ratios) {
            let calls = measure(cell, prover, count)?;
            let later = median(calls.later.clone());
            let (proof, first_base, later_base) =
                *reference.get_or_insert((calls.proof, calls.first, later));
            // Plonky3's threads race for a nonce, and masks are random.
            if cell.pow_bits == 0 && !cell.shape.is_masked() && calls.proof != proof {
                return Err(format!("{prover} made other bytes than {}.", provers[0]));
            }
            if later_base > HEAVY_SECONDS {
                ratios.push(later / later_base);
            }
            println!(
                "| {cell} | {prover:8} | {:7.1} | {:5.3} | {:7.1} | {:.1} to {:.1} | {:5.3} |",
                calls.first * 1e3,
                calls.first / first_base,
                later * 1e3,
                calls.later[0] * 1e3,
                calls.later[calls.later.len() - 1] * 1e3,
                later / later_base,
            );
        }
    }
    for (prover, ratios) in provers.iter().zip(&heavy_ratios).skip(1) {
        if !ratios.is_empty() {
            println!(
                "\n{prover}: the geometric mean is {:.3} for the {} cells that take {} over a second.",
                geometric_mean(ratios),
                ratios.len(),
                provers[0]
            );
        }
    }
    Ok(())
}

/// Has a new process make its first call and so many later calls. Their times are sorted.
fn measure(cell: Cell, prover: &str, count: usize) -> Result<Calls, String> {
    let side = match prover {
        "plonky3" => Side::Upstream,
        _ => Side::Ours,
    };
    let mut command = child::command(CHILD_COMMAND, cell, side)?;
    command.args(["--calls", &count.to_string()]);
    // No other prover may stand in for the named one.
    command.env("RPP_FALLBACK", "off").env_remove("RPP_GPU");
    match prover {
        "cluster" if std::env::var_os("RPP_AS").is_some() => &mut command,
        "cluster" => return Err("The prover cluster needs an identity in RPP_AS.".into()),
        "plonky3" | "cpu" => command.env_remove("RPP_AS"),
        gpu => command.env_remove("RPP_AS").env("RPP_GPU", gpu),
    };
    child::output(&mut command, cell, |text| {
        let mut words = text.split_whitespace();
        let first = words.next()?.parse().ok()?;
        let proof = words.next_back()?.parse().ok()?;
        let mut later: Vec<f64> = words.map(|word| word.parse().ok()).collect::<Option<_>>()?;
        if later.is_empty() {
            later.push(first);
        }
        later.sort_by(f64::total_cmp);
        Some(Calls {
            proof,
            first,
            later,
        })
    })
}

/// Prints the seconds of each call, and the checksum of the last proof.
pub fn child(mut flags: Flags) -> Result<(), String> {
    let count: usize = flags.take("--calls")?.ok_or("--calls is missing")?;
    let (cell, side) = child::task(flags)?;
    let run = set_up(cell, side);
    let mut proof = Vec::new();
    for _ in 0..=count {
        let sample = run();
        print!("{} ", sample.prove.as_secs_f64());
        proof = sample.proof;
    }
    let mut checksum = DefaultHasher::new();
    proof.hash(&mut checksum);
    println!("{}", checksum.finish());
    // The engine would otherwise still be freeing its memory during the next measurement.
    rpp_p3::stop_engine();
    Ok(())
}
