//! The files that `RPP_DUMP` writes.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::{Prover, prove_with_preprocessed};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::cluster::rpp_node;
use crate::hiding::{self, SEED};
use crate::isolation::{Isolated, assert_outcomes, prove_tiny, scratch};
use crate::v08::circuits::{Counter, F, PREPROCESSED, config};
use crate::v08::power::{Power, power};

const WITNESS: &str = "contain the witness";

/// Returns the paths of the dumps without their extensions. Each must have four private files.
fn dumps(directory: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(directory).unwrap();
    let mut stems: Vec<_> = files
        .map(|file| file.unwrap().path().with_extension(""))
        .collect();
    stems.sort();
    stems.dedup();
    for stem in &stems {
        for extension in ["circuit", "statement", "traces", "proof"] {
            let metadata = fs::metadata(stem.with_extension(extension)).unwrap();
            assert_eq!(metadata.permissions().mode() & 0o777, 0o600);
        }
    }
    stems
}

/// Requires that `rpp-node prove` makes the dump's proof from its other files.
fn assert_reproduced(stem: &Path, arguments: &[&str]) {
    let mut command = Command::new(std::env::var_os("RPP_NODE").unwrap_or("rpp-node".into()));
    command.arg("prove").args(arguments);
    for part in ["circuit", "statement", "traces", "out"] {
        command
            .arg(format!("--{part}"))
            .arg(stem.with_extension(part));
    }
    let output = command.output().unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let read = |extension| fs::read(stem.with_extension(extension)).unwrap();
    assert!(read("out") == read("proof"));
}

#[test]
fn the_engine_reproduces_a_small_proof_from_its_files() {
    let directory = scratch().join("new");
    Isolated::new()
        .env("RPP_DUMP", &directory)
        .warns(&[WITNESS], || {
            let config = config();
            let data = Counter::setup(&config);
            prove_with_preprocessed(
                &config,
                &PREPROCESSED,
                Counter::trace(),
                &[F::ZERO],
                Some(&data),
            )
            .unwrap();
            prove_tiny();
            assert_outcomes([0, 2, 0]);
        });
    let stems = dumps(&directory);
    assert_eq!(stems.len(), 2);
    stems.iter().for_each(|stem| assert_reproduced(stem, &[]));
}

#[test]
fn the_files_of_a_hiding_call_have_the_salts_but_not_the_seed() {
    let root = scratch();
    let directory = root.join("new");
    Isolated::new()
        .env("RPP_DUMP", &directory)
        .warns(&[WITNESS], || {
            let config = hiding::config(4, 2);
            let (data, _) = hiding::setup(&config);
            let prover = Prover::local().unwrap().with_seed(*SEED);
            let (air, trace) = (&PREPROCESSED, Counter::trace());
            let proof =
                prover.prove_with_preprocessed(&config, air, trace, &[F::ZERO], Some(&data));
            assert!(proof.is_ok());
        });
    for file in fs::read_dir(&directory).unwrap() {
        let contents = fs::read(file.unwrap().path()).unwrap();
        assert!(!contents.windows(8).any(|part| part == &SEED[..8]));
    }
    let seed = root.join("seed");
    fs::write(&seed, SEED).unwrap();
    assert_reproduced(
        &dumps(&directory)[0],
        &["--seed-file", seed.to_str().unwrap()],
    );
}

#[test]
fn a_statement_cannot_replace_the_periodic_values_of_a_definition() {
    let directory = scratch();
    let test = Isolated::new().env("RPP_DUMP", &directory);
    test.warns(&[WITNESS], || {
        // The constraints do not read the period, so both calls have the same proof.
        for period in [2, 4] {
            let air = Power {
                period,
                ..power::<false>(8)
            };
            rpp_p3::v08::prove(&config(), &air, air.trace(), &[]).unwrap();
        }
    });
    let stems = dumps(&directory);
    let accepts = |stem: &Path| {
        let mut verify = rpp_node();
        verify.args(["verify", "--security-floor", "0"]);
        verify
            .arg("--circuit")
            .arg(stems[0].with_extension("circuit"));
        verify
            .arg("--statement")
            .arg(stem.with_extension("statement"));
        verify
            .arg(stem.with_extension("proof"))
            .output()
            .unwrap()
            .status
            .success()
    };
    assert_eq!([accepts(&stems[0]), accepts(&stems[1])], [true, false]);
}

#[test]
fn files_are_written_without_an_engine() {
    let directory = scratch();
    let test = Isolated::new()
        .env("RPP_DUMP", &directory)
        .env("RPP_FALLBACK", "unsupported");
    test.env("RPP_NODE", directory.join("absent"))
        .warns(&[WITNESS, "was not found"], prove_tiny);
    assert_eq!(dumps(&directory).len(), 1);
}

#[test]
fn an_unwritable_directory_costs_only_a_warning() {
    let test = Isolated::new()
        .env("RPP_DUMP", "/dev/null/dumps")
        .env("RPP_FALLBACK", "off");
    test.warns(&["RPP_DUMP cannot write a call"], prove_tiny);
}

#[test]
fn a_limit_on_the_size_of_files_costs_only_warnings() {
    let directory = scratch();
    let test = Isolated::new()
        .env("RPP_DUMP", &directory)
        .env("RPP_REPORT", directory.join("report"));
    test.warns(&["ulimit -f", "ulimit -f"], || {
        let limit = Rlimit {
            current: Some(12),
            ..getrlimit(Resource::Fsize)
        };
        setrlimit(Resource::Fsize, limit).unwrap();
        (0..4).for_each(|_| prove_tiny());
    });
    assert_eq!(fs::read_dir(&directory).unwrap().count(), 1);
    assert_eq!(
        fs::read(directory.join("report")).unwrap(),
        b"small\nsmall\n"
    );
}
