//! The differential test: equal proofs, and no mutated proof that only our verifier accepts.

use rpp_p3_conformance::case::{Case, Kind, Release, Types};
use rpp_p3_conformance::flags::Flags;
use rpp_p3_conformance::node;
use rpp_p3_conformance::subject::{self, Subject};
use rpp_p3_conformance::workspace::Workspace;

use crate::coverage::{Counts, has_table_below_cap};
use crate::layout::{self, Part, Shape};
use crate::mutate::mutate;
use crate::random::Random;
use crate::{converted, draw, hiding};

/// One of the differential tests.
pub struct Test {
    command: &'static str,
    selects: fn(Types) -> bool,
    default_cases: usize,
    /// A run of this many cases must cover every feature.
    covering_cases: usize,
    /// Whether such a run must also cover every pair of types.
    covers_pairs: bool,
}

pub const PLAIN: Test = Test {
    command: "differential",
    selects: |types| !types.field.is_goldilocks() && !types.hides(),
    default_cases: 200,
    covering_cases: 200,
    covers_pairs: true,
};
pub const HIDING: Test = Test {
    command: "hiding",
    selects: |types| !types.field.is_goldilocks() && types.hides(),
    default_cases: 50,
    covering_cases: 50,
    covers_pairs: false,
};
pub const GOLDILOCKS: Test = Test {
    command: "goldilocks",
    selects: |types| types.field.is_goldilocks(),
    default_cases: 50,
    covering_cases: 200,
    covers_pairs: false,
};

/// Every so many cases, one has a tall table. A prime spreads them over the types.
const TALL_EVERY: usize = 23;
const MAX_DRAWS: usize = 100;
const MAX_FAILURES: usize = 20;
/// A run reports its progress each time it has checked this many cases.
const PROGRESS_EVERY: usize = 50;

/// Random circuits have these weaknesses. The others stay refused, and the cases check that.
const ACCEPTED: &str = "short-salt,revealed-bus,weak-hash,unsound-lookup";
pub const FILES: &str = "--circuit case.circuit --statement case.statement --security-floor 0 \
                         --accept-weakness short-salt,revealed-bus,weak-hash,unsound-lookup";
pub const RESULTS: &str = "Results";

struct Run {
    command: &'static str,
    types: Vec<(Types, Kind)>,
    seed: u64,
    workspace: Workspace,
    counts: Counts,
    /// The mutations that are due. A case whose proof our verifier refuses passes its share on.
    due: usize,
}

/// Returns a workspace into which the crate dumps its calls. The program must have one thread.
pub fn dumping_workspace() -> Result<Workspace, String> {
    let workspace = Workspace::new()?;
    // SAFETY: the program has no other thread yet.
    unsafe {
        std::env::set_var("RPP_DUMP", workspace.path());
        std::env::set_var("RPP_ACCEPT_WEAKNESS", ACCEPTED);
    }
    if subject::upstream_threads() != 1 {
        return Err(
            "Plonky3 grinds reproducibly only on one thread. Set RAYON_NUM_THREADS=1.".into(),
        );
    }
    node::run(workspace.path(), "--help")?;
    Ok(workspace)
}

pub fn run(mut flags: Flags, test: &Test) -> Result<(), String> {
    let mut types = subject::compiled_types();
    types.retain(|&(types, _)| (test.selects)(types));
    let cases = match (flags.take("--cases")?, flags.take::<usize>("--per-prover")?) {
        (Some(_), Some(_)) => return Err("use either --cases or --per-prover".into()),
        (Some(cases), None) => cases,
        (None, Some(each)) => each * types.len(),
        (None, None) => test.default_cases,
    };
    let mutations: usize = flags.take("--mutations")?.unwrap_or(5 * cases);
    let seed = flags.take("--seed")?.unwrap_or(1);
    let first: usize = flags.take("--first")?.unwrap_or(0);
    flags.finish()?;
    if cases == 0 {
        return Err("the number of cases must be at least 1".into());
    }
    let mut run = Run {
        command: test.command,
        types,
        seed,
        workspace: dumping_workspace()?,
        counts: Counts::default(),
        due: 0,
    };
    let (mut failures, mut unassigned) = (0, mutations);
    for index in first..first + cases {
        // The shares are rounded up and handed out early, so that the last ones are not lost.
        let share = unassigned.min(mutations.div_ceil(cases - cases / 20));
        unassigned -= share;
        run.due += share;
        let due = run.due;
        if let Err(error) = run.draw_and_check(index) {
            run.report_failure(index, due, &error)?;
            failures += 1;
            if failures == MAX_FAILURES {
                return Err(format!("The run stopped after {failures} failed cases."));
            }
        }
        run.workspace.clear()?;
        let checked = index - first + 1;
        if checked.is_multiple_of(PROGRESS_EVERY) {
            eprintln!("Checked {checked} of {cases} cases.");
        }
    }

    run.counts.print();
    let mut missing = run.counts.missing_features();
    if test.covers_pairs {
        missing.extend(run.counts.missing_types());
    }
    if failures > 0 {
        return Err(format!("{failures} of {cases} cases failed."));
    }
    if cases >= test.covering_cases && !missing.is_empty() {
        return Err(format!(
            "No case had these features: {}.",
            missing.join("; ")
        ));
    }
    println!(
        "All {cases} cases and {} mutations of seed {seed} passed.",
        mutations - run.due
    );
    Ok(())
}

impl Run {
    fn report_failure(&self, index: usize, mutations: usize, error: &str) -> Result<(), String> {
        let (seed, kept) = (self.seed, self.workspace.keep(&format!("case-{index}"))?);
        let features = if cfg!(feature = "exhaustive") {
            " --features exhaustive"
        } else {
            ""
        };
        eprintln!("Case {index} of seed {seed} failed: {error}");
        eprintln!(
            "  Its files are in {}. To repeat it, run this in prover/rust:",
            kept.display()
        );
        eprintln!(
            "  cargo run -p rpp-p3-conformance{features} -- {} \
             --seed {seed} --first {index} --cases 1 --mutations {mutations}",
            self.command
        );
        Ok(())
    }

    /// Draws until Plonky3 makes a proof that it accepts, and checks the engine on that case.
    fn draw_and_check(&mut self, index: usize) -> Result<(), String> {
        let (types, kind) = self.types[index % self.types.len()];
        let mut random = Random::new(self.seed, index);
        for _ in 0..MAX_DRAWS {
            let case = draw::case(
                &mut random,
                types,
                kind,
                index % TALL_EVERY == TALL_EVERY - 1,
            );
            match upstream(&case) {
                // The engine requires a blow-up for hiding.
                Ok(_) if types.hides() && case.scheme.log_blowup == 0 => {}
                Ok(_) if hiding::is_over_budget(&case) => {
                    hiding::check_too_short(&case, &mut self.counts)?;
                    self.workspace.clear()?;
                }
                Ok((subject, _)) if hiding::has_unbound_columns(&case) => {
                    hiding::expect("the crate", subject.engine_proof(None), "cap_height")?;
                    let label =
                        "refusals of preprocessed columns below the cap by the engine alone";
                    self.counts.add(RESULTS, label, 1);
                    self.workspace.clear()?;
                }
                Ok((subject, proof)) => {
                    let checked = self.check(&mut random, &case, &subject, &proof);
                    self.workspace
                        .write("case.txt", describe(&case).as_bytes())?;
                    return checked.map_err(|error| format!("{types:?}, {kind:?}: {error}"));
                }
                Err(why) if why.contains(hiding::OVER_BUDGET) => {
                    hiding::check_too_short(&case, &mut self.counts)?;
                    self.workspace.clear()?;
                }
                Err(why) => {
                    let gist = why.chars().filter(|c| !c.is_ascii_digit()).take(100);
                    let gist = gist.collect::<String>().replace('\n', " ");
                    self.counts.add(
                        "Redrawn because of Plonky3",
                        format!("{:?} {gist}", types.release),
                        1,
                    );
                }
            }
        }
        Err(format!("Plonky3 refused all of {MAX_DRAWS} draws"))
    }

    fn check(
        &mut self,
        random: &mut Random,
        case: &Case,
        subject: &Subject<'_>,
        proof: &[u8],
    ) -> Result<(), String> {
        if case.types.release == Release::V06 {
            return converted::check(
                random,
                &self.workspace,
                case,
                subject,
                proof,
                &mut self.counts,
            );
        }
        let shape = layout::proof_shape(case);
        let parts = layout::parts(&shape, proof).ok_or("Plonky3's proof has an unknown layout")?;
        self.counts.add_case(case, &parts);
        self.workspace.write("upstream.proof", proof)?;

        let (ours, expected) = prove_both(random, &self.workspace, case, subject, proof)?;
        self.workspace.write("engine.proof", &ours)?;
        self.workspace.write("expected.proof", &expected)?;
        compare(&shape, &expected, &ours)?;
        self.counts
            .add(RESULTS, "equal proofs through the crate", 1);

        let threads = random.pick(&[1, 2, 3, 4, 7]);
        let device = random.pick(&["cpu", "cpu", "cpu-portable"]);
        let mut command = format!(
            "prove {FILES} --traces case.traces --threads {threads} --device {device} -o files.proof"
        );
        if case.types.hides() {
            command += " --seed-file case.seed";
            command += random.pick(&["", "", " --frugal", " --log-shards 1"]);
        }
        node::run(self.workspace.path(), &command)?;
        compare(&shape, &expected, &self.workspace.read("files.proof")?)
            .map_err(|error| format!("`rpp-node {command}`: {error}"))?;
        self.counts
            .add(RESULTS, "equal proofs from files, on 1 to 7 threads", 1);

        if case.types.hides() {
            hiding::check_fresh_seeds(&self.workspace, case, subject, &ours, &mut self.counts)?;
            hiding::check_limits(&self.workspace, case, &mut self.counts)?;
        }

        match (self.refusal("upstream.proof")?, has_table_below_cap(case)) {
            (None, false) => self.counts.add(RESULTS, "proofs that rpp-node accepted", 1),
            (Some(why), true) if why.contains("cap") => {
                self.counts.add(
                    RESULTS,
                    "proofs that rpp-node refused for a table below the cap",
                    1,
                );
                return Ok(());
            }
            (Some(why), _) => return Err(format!("rpp-node refused a valid proof: {why}")),
            (None, true) => return Err("rpp-node accepted a table below the cap".into()),
        }
        (0..std::mem::take(&mut self.due))
            .try_for_each(|_| self.check_mutant(random, case, subject, proof, &parts))
    }

    fn check_mutant(
        &mut self,
        random: &mut Random,
        case: &Case,
        subject: &Subject<'_>,
        proof: &[u8],
        parts: &[Part<'_>],
    ) -> Result<(), String> {
        let mutant = mutate(random, proof, parts, case.types.field.modulus());
        let about = |error| format!("mutation \"{}\" ({}): {error}", mutant.change, mutant.place);
        self.workspace.write("mutant.proof", &mutant.proof)?;
        let ours = self.refusal("mutant.proof").map_err(about)?;
        let verdict = match (subject.verify(&mutant.proof), ours) {
            (Err(why), None) => {
                return Err(about(format!(
                    "rpp-node accepted what Plonky3 refuses with {why}"
                )));
            }
            (Err(_), Some(_)) => "refused by both".into(),
            (Ok(()), None) => format!("accepted by both: {}", mutant.change),
            (Ok(()), Some(_)) => format!("refused only by rpp-node: {}", mutant.change),
        };
        self.counts.add("Mutations by change", mutant.change, 1);
        self.counts.add("Mutations by verdict", verdict, 1);
        Ok(())
    }

    fn refusal(&self, proof: &str) -> Result<Option<String>, String> {
        node::refusal(self.workspace.path(), &format!("verify {FILES} {proof}"))
    }
}

/// Sets a case up and returns Plonky3's proof, which its verifier has accepted.
pub fn upstream(case: &Case) -> Result<(Subject<'_>, Vec<u8>), String> {
    let subject = Subject::new(case).map_err(|why| format!("set-up: {why}"))?;
    let proof = subject
        .upstream_proof()
        .map_err(|why| format!("prover: {why}"))?;
    subject
        .verify(&proof)
        .map_err(|why| format!("verifier: {why}"))?;
    Ok((subject, proof))
}

/// Returns the engine's proof and the proof of Plonky3 that it must equal, and leaves the files
/// of the case in the workspace. `own` is the proof that Plonky3 made with its own generators.
pub fn prove_both(
    random: &mut Random,
    workspace: &Workspace,
    case: &Case,
    subject: &Subject<'_>,
    own: &[u8],
) -> Result<(Vec<u8>, Vec<u8>), String> {
    let seed = case
        .types
        .hides()
        .then(|| std::array::from_fn(|_| random.below(256) as u8));
    let ours = subject.engine_proof(seed);
    let dumped = ["circuit", "statement", "traces"].map(|e| workspace.adopt(e));
    let ours = ours.map_err(|error| format!("the engine made no proof: {error}"))?;
    dumped.into_iter().collect::<Result<(), _>>()?;
    let expected = match seed {
        Some(seed) => hiding::replay(workspace, case, subject, own, &seed)?,
        None => own.to_vec(),
    };
    Ok((ours, expected))
}

fn compare(shape: &Shape, upstream: &[u8], ours: &[u8]) -> Result<(), String> {
    if upstream == ours {
        return Ok(());
    }
    let at = upstream
        .iter()
        .zip(ours)
        .take_while(|(a, b)| a == b)
        .count();
    let parts = layout::parts(shape, upstream).unwrap_or_default();
    let part = parts.iter().find(|part| part.bytes.contains(&at));
    let name = part.map_or("the end", |part| part.name);
    Err(format!(
        "the proof differs from Plonky3's at byte {at} ({name})"
    ))
}

/// Describes a case without its matrices and nodes, which the dumped files hold.
fn describe(case: &Case) -> String {
    let mut text = format!("{:?}\n{:?}\n{:?}\n", case.types, case.kind, case.scheme);
    for table in &case.tables {
        let periods: Vec<_> = table.periodic.iter().map(Vec::len).collect();
        text += &format!(
            "2^{} rows, {} main and {} preprocessed columns, periods {periods:?}, \
             {} constraints, {} lookups, hint {:?}, budget {}\n",
            table.log_height,
            table.width,
            table.preprocessed_width,
            table.constraints.len(),
            table.lookups.len(),
            table.degree_hint,
            table.lookup_budget,
        );
    }
    text
}
