//! Makes one proof with Plonky3, with the flags and output that `rpp-node bench compare` expects.

use rpp_p3_conformance::case::Suite;
use rpp_p3_conformance::flags::Flags;

use crate::cell::{BENCH_POW_BITS, Cell, Circuit, Shape};
use crate::provers::{Side, set_up};

/// Takes a flag whose value must be one of the given names.
fn one_of<T: Copy>(flags: &mut Flags, flag: &str, choices: &[(&str, T)]) -> Result<T, String> {
    let value: String = flags
        .take(flag)?
        .ok_or_else(|| format!("{flag} is missing"))?;
    let choice = choices.iter().find(|(name, _)| *name == value);
    choice.map(|&(_, choice)| choice).ok_or_else(|| {
        format!(
            "This peer is built without {flag} {value}. \
             Name Plonky3's example prove_prime_field_31 in UPSTREAM instead."
        )
    })
}

pub fn run(mut flags: Flags) -> Result<(), String> {
    one_of(&mut flags, "--field", &[("koala-bear", ())])?;
    one_of(
        &mut flags,
        "--discrete-fourier-transform",
        &[("radix-2-dit-parallel", ())],
    )?;
    let circuits = [
        ("poseidon-2-permutations", Circuit::Poseidon2),
        ("keccak-f-permutations", Circuit::Keccak),
    ];
    let circuit = one_of(&mut flags, "--objective", &circuits)?;
    let suites = [
        ("poseidon-2", Suite::Poseidon2),
        ("keccak-f", Suite::Keccak),
    ];
    let suite = one_of(&mut flags, "--merkle-hash", &suites)?;
    let log_rows = flags
        .take("--log-trace-length")?
        .ok_or("--log-trace-length is missing")?;
    flags.finish()?;

    let cell = Cell {
        shape: Shape::wide(circuit, log_rows),
        suite,
        pow_bits: BENCH_POW_BITS,
    };
    let sample = set_up(cell, Side::Upstream)();
    for (span, time) in [("prove", sample.prove), ("verify", sample.verify)] {
        println!(
            "INFO     {span} [ {:.3}ms | 100% ]",
            time.as_secs_f64() * 1e3
        );
    }
    println!("Proof size: {} bytes", sample.proof.len());
    println!("Proof Verified Successfully");
    Ok(())
}
