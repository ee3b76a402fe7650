//! Every entry point refuses the weaknesses that concern it, and accepts exactly the one that the caller names.

use std::panic::{AssertUnwindSafe, catch_unwind};

use rand::SeedableRng;
use rand_chacha::ChaCha20Rng;
use rpp_p3::{CheckError, Error, Weakness};

use super::circuits::{self, Challenge, Challenger, Done, F, PREPROCESSED, ROWS, Trees, local, verifier};
use super::p3::batch_stark::{BatchProof, ProverData, StarkInstance};
use super::p3::challenger::DuplexChallenger;
use super::p3::commit::ExtensionMmcs;
use super::p3::dft::Radix2Bowers;
use super::p3::field::PrimeCharacteristicRing;
use super::p3::fri::{FriParameters, HidingFriPcs};
use super::p3::goldilocks::{Goldilocks, Poseidon2Goldilocks};
use super::p3::keccak::Keccak256Hash;
use super::p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
use super::p3::uni_stark::{StarkConfig, StarkGenericConfig};
use super::power::{Power, batch, power};
use super::rpp::{self, Prover};
use super::salted::{config_with, config_with_queries, fixed, rng};
use super::{goldilocks, salted};
use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::isolation::{Isolated, assert_outcomes, scratch};

/// The circuits of these tests have few queries.
const NO_FLOOR: &str = "security-floor:0";

/// Returns the weakness for which a call was refused. Any other error fails the test.
#[track_caller]
fn refusal<T>(result: Result<T, Error>) -> Option<Weakness> {
    match result {
        Ok(_) => None,
        Err(Error::Weak { weakness, .. }) => Some(weakness),
        Err(other) => panic!("{other:?}"),
    }
}

#[track_caller]
fn reports(result: Result<(), CheckError>, weakness: Weakness) -> bool {
    match result {
        Ok(()) => false,
        Err(CheckError::Findings { codes, .. }) => codes.iter().any(|code| code == weakness.name()),
        Err(other) => panic!("{other}"),
    }
}

fn log_rows(airs: &[Power<true>]) -> Vec<usize> {
    Vec::from_iter(airs.iter().map(|air| air.rows.ilog2() as usize))
}

/// Requires that `check` reports a weakness until a rule allows it.
macro_rules! assert_check_finds {
    ($weakness:expr, $config:expr, $airs:expr, $can_be_accepted:expr) => {
        assert!(reports(rpp::check(&$config, $airs, &[NO_FLOOR]), $weakness), "{}", $weakness);
        let remains = reports(rpp::check(&$config, $airs, &[NO_FLOOR, $weakness.name()]), $weakness);
        assert_eq!(remains, !$can_be_accepted, "{}", $weakness);
    };
}

/// Gives a circuit that can leak its witness to every prover. The flag says whether it has a proof once that is accepted.
macro_rules! assert_provers_refuse {
    ($weakness:expr, $config:expr, $airs:expr, $cluster:expr, $can_be_accepted:expr) => {{
        let (weakness, airs, config): (Weakness, &[Power<true>], _) = ($weakness, $airs, $config);
        let (traces, publics) = (Vec::from_iter(airs.iter().map(Power::trace)), vec![Vec::new(); airs.len()]);
        let set_up = |prover: &Prover| prover.setup($config, airs, &log_rows(airs));
        // From Plonky3 0.8 on, its own set-up refuses short preprocessed columns.
        let bare = Vec::from_iter(airs.iter().map(|air| Power { preprocessed: false, ..air.clone() }));
        batch!(instances, data = &config, &bare);
        let free = || {
            let prove = || -> BatchProof<_> { rpp::prove_batch(&config, &instances, &data).done() };
            catch_unwind(AssertUnwindSafe(prove)).is_ok()
        };

        assert!(!free(), "{weakness}");
        let derived = set_up(&verifier()).unwrap();
        // A cluster proves nothing with too few masks.
        let has_masks = !matches!(weakness, Weakness::ShortTable | Weakness::FewCodewords);
        for (prover, can_prove) in [(local(), $can_be_accepted), ($cluster.clone(), has_masks)] {
            let another = prover.clone().accept_weakness(Weakness::WeakHash);
            let key = derived.with_prover(&another);
            let refusals = [
                refusal(another.prove_batch(&config, &instances, &data)),
                refusal(set_up(&another).and_then(|key| key.prove(&traces, &publics))),
                refusal(key.prove(&traces, &publics)),
                refusal(key.submit(&traces, &publics)),
            ];
            assert_eq!(refusals, [Some(weakness); 4]);
            let remedy = key.prove(&traces, &publics).err().unwrap().remedy().to_owned();
            assert_eq!(remedy.contains("RPP_ACCEPT_WEAKNESS"), can_prove, "{remedy}");

            let accepting = prover.clone().accept_weakness(weakness);
            if can_prove {
                accepting.prove_batch(&config, &instances, &data).unwrap();
                set_up(&accepting).unwrap().with_prover(&prover).prove(&traces, &publics).unwrap();
            } else {
                assert_eq!(refusal(accepting.prove_batch(&config, &instances, &data)), Some(weakness));
            }
        }
        if $can_be_accepted {
            // SAFETY: No other thread of this process reads the environment.
            unsafe { std::env::set_var("RPP_ACCEPT_WEAKNESS", format!("weak-hash, {weakness}")) };
            assert!(free(), "{weakness}");
            // SAFETY: The same holds.
            unsafe { std::env::remove_var("RPP_ACCEPT_WEAKNESS") };
        }
        assert_check_finds!(weakness, config, airs, $can_be_accepted);
    }};
}

type Unsalted = HidingFriPcs<F, Radix2Bowers, Trees<F>, ExtensionMmcs<F, Challenge, Trees<F>>, ChaCha20Rng>;

fn unsalted() -> StarkConfig<Unsalted, Challenge, Challenger> {
    let trees = Trees::new(SerializingHasher::new(Keccak256Hash), CompressionFunctionFromHasher::new(Keccak256Hash), 0);
    let fri = FriParameters::new_testing(ExtensionMmcs::new(trees.clone()), 0);
    let pcs = Unsalted::new(Radix2Bowers, trees, fri, 4, rng(1));
    StarkConfig::new(pcs, Challenger::from_hasher(Vec::new(), Keccak256Hash))
}

#[test]
fn every_prover_refuses_what_can_leak_a_witness() {
    // From Plonky3 0.8 on, the verifier refuses too few masks, so they cannot be accepted.
    let checks_masks = ["::v08::", "::v09::"].iter().any(|name| module_path!().contains(name));
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        let cluster = Prover::cluster(data.join("validator-dev")).unwrap().with_security_floor(0);
        let one_table = &[fixed(32, 0)];
        assert_provers_refuse!(Weakness::ShortTable, config_with_queries(9, 2), one_table, cluster, !checks_masks);
        assert_provers_refuse!(Weakness::FewCodewords, config_with([1, 2, 3].map(rng), 0, 3), one_table, cluster, !checks_masks);
        assert_provers_refuse!(Weakness::ShortSalt, unsalted(), one_table, cluster, true);
        assert_provers_refuse!(Weakness::RevealedBus, salted::config(0, 1), &[fixed(32, 0), fixed(32, 1)], cluster, true);
    });
}

/// Gives a circuit that can prove a false statement to every way of making a key, and to `check`.
macro_rules! assert_keys_refuse {
    ($weakness:expr, $config:expr, $airs:expr, $log_rows:expr) => {{
        let weakness: Weakness = $weakness;
        for prover in [local(), verifier()] {
            let accepting = prover.clone().accept_weakness(weakness);
            let saved = accepting.setup($config, $airs, $log_rows).unwrap().to_bytes();
            accepting.load($config, $airs, &saved).unwrap();

            let another = prover.accept_weakness(Weakness::ShortSalt);
            assert_eq!(refusal(another.setup($config, $airs, $log_rows)), Some(weakness));
            assert_eq!(refusal(another.load($config, $airs, &saved)), Some(weakness));
            let with_floor = accepting.with_security_floor(50);
            assert_eq!(refusal(with_floor.setup($config, $airs, $log_rows)), Some(Weakness::LowSecurity));
        }
        assert_check_finds!(weakness, $config, &$airs, true);
    }};
}

fn weak_hash() -> goldilocks::Config {
    let permutation = Poseidon2Goldilocks::<8>::new_from_rng(8, 13, &mut ChaCha20Rng::seed_from_u64(1));
    goldilocks::Config::new(goldilocks::config(1, Goldilocks::ONE).pcs().clone(), DuplexChallenger::new(permutation))
}

fn unbounded() -> Power<true> {
    Power { has_free_count: true, ..fixed(32, 0) }
}

#[test]
fn every_key_refuses_what_can_prove_a_false_statement() {
    // The variable is for provers, and must not weaken a verifier.
    let all = "table-below-cap,weak-hash,unsound-lookup";
    Isolated::new().env("RPP_ACCEPT_WEAKNESS", all).warns(&[], || {
        assert_keys_refuse!(Weakness::TableBelowCap, circuits::config_with_cap(4), [fixed(32, 0), fixed(2, 1)], &[5, 1]);
        assert_keys_refuse!(Weakness::UnsoundLookup, circuits::config(), [unbounded()], &[5]);
        assert_keys_refuse!(Weakness::WeakHash, weak_hash(), [PREPROCESSED], &[5]);
        assert_eq!(refusal(local().setup_uni(weak_hash(), PREPROCESSED, 5)), Some(Weakness::WeakHash));
    });
}

#[test]
fn keys_and_checks_have_the_floor_of_the_commands() {
    let (verifier, log_rows) = (Prover::without_engine(), ROWS.ilog2() as usize);
    let set_up = |prover: &Prover, queries| prover.setup_uni(circuits::config_with_queries(queries, 2), PREPROCESSED, log_rows);
    let check = |queries| rpp::check(&circuits::config_with_queries(queries, 2), &[PREPROCESSED], &[]);

    let error = set_up(&verifier, 2).unwrap_err();
    let (_, advice) = error.remedy().split_once("from 2 to ").unwrap();
    let enough: usize = advice.split_once('.').unwrap().0.parse().unwrap();
    for (queries, expected) in [(2, Some(Weakness::LowSecurity)), (enough - 1, Some(Weakness::LowSecurity)), (enough, None)] {
        assert_eq!(refusal(set_up(&verifier, queries)), expected);
        assert_eq!(refusal(set_up(&Prover::local().unwrap(), queries)), expected);
        assert_eq!(reports(check(queries), Weakness::LowSecurity), expected.is_some());
    }
    let saved = set_up(&verifier.clone().with_security_floor(1), 2).unwrap().to_bytes();
    assert_eq!(refusal(verifier.load_uni(circuits::config(), PREPROCESSED, &saved)), Some(Weakness::LowSecurity));
}

/// Returns the number that follows these words in the remedy of a refusal.
#[track_caller]
fn advised<T>(result: Result<T, Error>, words: &str) -> usize {
    let error = result.err().unwrap();
    let (_, rest) = error.remedy().split_once(words).unwrap_or_else(|| panic!("{error:?}"));
    rest.split([' ', ',', '.']).next().unwrap().parse().unwrap()
}

#[test]
fn each_remedy_works_and_nothing_smaller_does() {
    macro_rules! assert_remedy {
        ($words:literal, $wrong:expr, $smaller:expr, |$number:ident| $config:expr, $airs:expr) => {{
            let set_up = |$number: usize| local().setup($config, $airs, &log_rows(&$airs));
            let number = advised(set_up($wrong), $words);
            set_up(number).unwrap();
            assert!(refusal(set_up($smaller(number))).is_some(), $words);
        }};
    }
    assert_remedy!("Pad the table to ", 4, |rows| rows / 2, |rows| config_with_queries(40, 2), [fixed(rows, 0)]);
    assert_remedy!("Give HidingFriPcs ", 1, |count| count - 1, |count| config_with([1, 2, 3].map(rng), 0, count), [fixed(32, 0)]);
    assert_eq!(advised(local().setup(unsalted(), [fixed(32, 0)], &[5]), "salts of "), 4);
    local().setup(salted::config(0, 1), [fixed(32, 0)], &[5]).unwrap();
    assert_remedy!("Lower cap_height to ", 6, |cap| cap + 1, |cap| circuits::config_with_cap(cap), [fixed(32, 0), fixed(2, 1)]);
    assert_remedy!("pad every table to at least ", 2, |rows| rows / 2, |rows| circuits::config_with_cap(6), [fixed(32, 0), fixed(rows, 1)]);
}

#[test]
fn a_key_has_the_proven_bits_and_the_remedies_that_the_commands_print() {
    let directory = scratch();
    Isolated::new().env("RPP_DUMP", &directory).warns(&["RPP_DUMP is set"], || {
        // A prover without an engine makes no proof, but it writes the files.
        let nobody = Prover::without_engine();
        macro_rules! compare {
            ($config:expr, $airs:expr) => {{
                let error = nobody.clone().with_security_floor(124).setup($config, $airs, &log_rows(&$airs)).unwrap_err().to_string();
                let bits = error.split(" proven bits").next().unwrap().rsplit(' ').next().unwrap();

                let key = nobody.clone().with_security_floor(0).setup($config, $airs, &log_rows(&$airs)).unwrap();
                let traces = Vec::from_iter($airs.iter().map(Power::trace));
                assert!(key.prove(&traces, &vec![Vec::new(); traces.len()]).is_err());
                let stem = std::fs::read_dir(&directory).unwrap().map(|file| file.unwrap().path()).max().unwrap();
                let mut inspect = rpp_node();
                inspect.args(["circuits", "inspect"]).arg(stem.with_extension("circuit"));
                let report = inspect.arg("--statement").arg(stem.with_extension("statement")).output().unwrap();
                let report = String::from_utf8(report.stdout).unwrap();
                assert!(report.contains(&format!("{bits} bits proven")), "{error}\n{report}");

                if let Err(error) = nobody.setup($config, $airs, &log_rows(&$airs)) {
                    let remedy = error.remedy().split_once(". To accept").unwrap().0;
                    assert!(report.to_lowercase().contains(&remedy.to_lowercase()), "{remedy}\n{report}");
                }
            }};
        }
        for (queries, log_blowup) in [(2, 1), (30, 3), (100, 1), (120, 2), (400, 4)] {
            compare!(circuits::config_with_queries(queries, log_blowup), [power::<true>(1 << 12)]);
            compare!(circuits::config_with_queries(queries, log_blowup), [fixed(8, 0), Power { exponent: 3, message_width: 1, ..power(2) }]);
            compare!(config_with_queries(queries, log_blowup), [Power { message_width: 3, ..power::<true>(1 << 10) }]);
        }
    });
}

#[test]
fn the_changed_import_proves_an_unsound_circuit_with_a_warning() {
    let warning = "the bus \"loop\" has the weight 0";
    for (accepted, warnings) in [("", &[warning][..]), ("unsound-lookup", &[])] {
        Isolated::new().env("RPP_ACCEPT_WEAKNESS", accepted).warns(warnings, || {
            let (config, airs) = (circuits::config(), [Power { rows: 2, period: 2, ..unbounded() }]);
            batch!(instances, data = &config, &airs);
            let _: BatchProof<circuits::Config> = rpp::prove_batch(&config, &instances, &data).done();
            local().prove_batch(&config, &instances, &data).unwrap();
            assert_outcomes([1, 1, 0]);
        });
    }
}
