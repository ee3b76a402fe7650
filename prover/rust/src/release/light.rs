//! Makes and loads the handle of a light set-up.

use std::path::PathBuf;
use std::sync::Arc;

use p3::air::symbolic::{SymbolicAirBuilder, SymbolicExpressionExt};
use p3::air::{Air, BaseAir};
use p3::baby_bear::BabyBear;
use p3::batch_stark::ProverData;
use p3::field::Algebra;
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::lookup::{InteractionSymbolicBuilder, Lookup};
use p3::uni_stark::{PreprocessedVerifierKey, StarkGenericConfig, Val};
use rand::Rng;
use rand::distr::{Distribution, StandardUniform};

use super::api::FORMAT;
use super::commitment::Commitment;
use super::light_commit::{another_scheme, commit, values_checksum};
use super::set_up::{Bare, Constructor, Export, SetUp, global};
use super::symbolic::IS_06;
use super::{batch, fields, p3, uni};
use crate::Error;
use crate::call::{guarded, return_freed_columns};
use crate::erased::Type;
use crate::format::definition::{Circuit, Outline, encode};
use crate::format::handle::{Record, lasting_checksum};
use crate::format::prime::Prime;
use crate::format::scheme::Kind;
use crate::handle::{Handle, Key, Salts, Size, stale};
use crate::limits::Deadline;
use crate::prepared::Exports;
use crate::reading::Reading;

const RELEASE: u32 = if IS_06 { 6 } else { FORMAT };

/// Returns the generator of the salts in its first state.
pub(crate) type Generator = Arc<dyn Fn() -> Box<dyn Rng> + Send + Sync>;

/// The settings of a light set-up.
pub(crate) struct Request<'a> {
    pub generator: Option<&'a Generator>,
    /// The identity whose engine commits. That engine does so on this machine.
    pub identity: Option<PathBuf>,
    /// Whether `RPP_ENGINE` and `RPP_FALLBACK` apply.
    pub is_free: bool,
    pub deadline: Deadline,
    /// A saved handle, which is compared with the circuit instead of committing again.
    pub saved: Option<Record>,
}

/// Returns the exports of one AIR, which have its handle.
pub(crate) fn uni<SC: StarkGenericConfig, A: Air<SymbolicAirBuilder<Val<SC>>>>(
    config: &SC,
    air: &A,
    degree_bits: &[usize],
    reading: Reading,
    request: Request<'_>,
) -> Result<Arc<Exports>, Error> {
    check_record(&request, 1)?;
    let set_up = SetUp::new(
        config,
        std::slice::from_ref(air),
        degree_bits,
        Kind::Uni,
        reading,
    )?;
    open(
        &set_up,
        &[&[]],
        &|table| uni::export::<SC, A>(table, config.is_zk()),
        request,
    )
}

/// Returns the exports of a batch, and upstream's data without its tree.
pub(crate) fn batch<SC, A>(
    config: &SC,
    airs: &[A],
    degree_bits: &[usize],
    reading: Reading,
    request: Request<'_>,
    upstream: &Constructor<'_, SC, A>,
) -> Result<(Arc<Exports>, ProverData<SC>), Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    check_record(&request, airs.len())?;
    let set_up = SetUp::new(config, airs, degree_bits, Kind::Batch, reading)?;
    let refusal = |cause: String| {
        Error::invalid(format!("Plonky3 derives no lookups from the AIRs: {cause}"))
    };
    let data = guarded(|| upstream(&Vec::from_iter(airs.iter().map(Bare)))).map_err(refusal)?;
    let mut data = data.ok_or_else(|| refusal("its set-up has failed".into()))?;
    let lookups = Vec::from_iter(data.common.lookups.iter().map(|lookups| &lookups[..]));
    let exports = open(
        &set_up,
        &lookups,
        &|table| batch::export::<SC, A>(table, config.is_zk()),
        request,
    )?;
    let commitment = exports.handle().and_then(commitment::<SC>);
    data.common.preprocessed =
        commitment.map(|commitment| global::<SC, A>(airs, degree_bits, commitment));
    Ok((exports, data))
}

/// Returns the commitment of a handle, unless its circuit has no preprocessed columns.
fn commitment<SC: StarkGenericConfig>(handle: &Handle) -> Option<Commitment<SC>> {
    handle.key.sizes.first()?;
    postcard::from_bytes(&handle.record.commitment).ok()
}

/// Returns the key of a handle for one AIR.
pub(crate) fn verifier_key<SC: StarkGenericConfig>(
    handle: &Handle,
) -> Option<PreprocessedVerifierKey<SC>> {
    Some(PreprocessedVerifierKey {
        width: handle.key.sizes.first()?.width,
        degree_bits: handle.record.degree_bits[0],
        commitment: commitment::<SC>(handle)?,
    })
}

fn check_record(request: &Request<'_>, tables: usize) -> Result<(), Error> {
    match &request.saved {
        Some(saved) if saved.release != RELEASE => {
            Err(stale("it was made for another release of Plonky3"))
        }
        Some(saved) if saved.degree_bits.len() != tables => {
            Err(stale("the number of tables has changed"))
        }
        _ => Ok(()),
    }
}

/// Exports the circuit, and then commits to its columns or compares it with the saved handle.
fn open<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    set_up: &SetUp<'_, SC, A>,
    lookups: &[&[Lookup<Val<SC>>]],
    export: &Export<'_, Val<SC>, A>,
    mut request: Request<'_>,
) -> Result<Arc<Exports>, Error> {
    let _span = tracing::info_span!("set up with rpp-node").entered();
    let (outline, (circuit, tables)) = (set_up.outline()?, set_up.export(lookups, export)?);
    let key = key::<SC>(set_up.config, &outline, &circuit, request.generator)?;
    let encoded = encode(&outline, &circuit, &tables, 0);
    let no_tables = Outline {
        parameters: outline.parameters.clone(),
        shapes: Vec::new(),
    };
    let mut record = Record {
        release: RELEASE,
        degree_bits: set_up.degree_bits.to_vec(),
        commitment: Vec::new(),
        scheme: lasting_checksum([encode(&no_tables, &circuit, &[], 0).body]),
        circuit: lasting_checksum([&encoded.body]),
        salts: key.salts_checksum(),
        values: 0,
    };
    let handle = if let Some(saved) = request.saved.take() {
        compare(&saved, &record)?;
        let handle = Handle { key, record: saved };
        let values = set_up.values().map_err(stale)?;
        handle.check_values(values_checksum(&values, outline.parameters.prime)?)?;
        handle
    } else {
        (record.commitment, record.values) = match key.sizes[..] {
            [] => (
                Vec::new(),
                values_checksum(&set_up.values()?, outline.parameters.prime)?,
            ),
            _ => commit(set_up, &key, &encoded, &request)?,
        };
        Handle { key, record }
    };
    return_freed_columns(&outline);
    if !handle.key.sizes.is_empty() && commitment::<SC>(&handle).is_none() {
        return Err(Error::unsupported(
            "the configuration has another type of commitment than a Merkle cap",
        ));
    }
    Ok(Arc::new(Exports::of(handle, &outline, tables)))
}

/// Names the first difference between a saved handle and the present circuit, apart from its values.
fn compare(saved: &Record, present: &Record) -> Result<(), Error> {
    let differences = [
        (
            saved.scheme != present.scheme,
            "the configuration has changed",
        ),
        (
            saved.circuit != present.circuit,
            "the columns, the constraints or the lookups have changed",
        ),
        (
            saved.salts != present.salts,
            "the generator of the salts has changed",
        ),
    ];
    match differences.into_iter().find(|(differs, _)| *differs) {
        Some((_, difference)) => Err(stale(difference)),
        None => Ok(()),
    }
}

fn key<SC: StarkGenericConfig>(
    config: &SC,
    outline: &Outline<'_>,
    circuit: &Circuit,
    generator: Option<&Generator>,
) -> Result<Key, Error> {
    let parameters = outline.parameters.clone();
    let prime = fields::prime(Type::of::<Val<SC>>())?;
    if prime != parameters.prime || config.is_zk() != parameters.log_masking() as usize {
        return Err(another_scheme());
    }
    let (mut sizes, log_cosets) = (Vec::new(), parameters.log_cosets());
    for (table, shape) in outline.preprocessed_shapes() {
        if shape.log_height.saturating_add(log_cosets) > prime.two_adicity() {
            return Err(Error::too_large(format!(
                "the field has no domain for the extension of table {table}"
            )));
        }
        let (width, rows) = (shape.preprocessed_width, 1 << shape.log_height);
        sizes.push(Size { width, rows });
    }
    let about_salts = |reason: &str| {
        Error::Invalid {
        reason: reason.into(),
        remedy: "Give LightSetUp::with_salts a function that seeds a new generator, always with the same seed.".into(),
    }
    };
    let salts = match generator {
        _ if parameters.salt() == 0 || sizes.is_empty() => None,
        Some(generator) => Some(salts(generator.clone(), prime)),
        None => {
            return Err(about_salts(
                "the Merkle trees have salts, but the light set-up has no generator for them",
            ));
        }
    };
    let hashing = circuit.hashing.clone();
    let key = Key {
        parameters,
        hashing,
        sizes,
        salts,
    };
    let [first, second] = [(); 2].map(|()| key.salts_checksum());
    if first != second {
        return Err(about_salts(
            "the generator of the salts does not repeat its output",
        ));
    }
    Ok(key)
}

/// Draws salts as upstream's hiding trees do: one matrix after the other, row by row.
fn salts(generator: Generator, prime: Prime) -> Salts {
    fn draw<F>(rng: &mut dyn Rng, count: usize, prime: Prime) -> Vec<u32>
    where
        StandardUniform: Distribution<F>,
    {
        let mut words = Vec::with_capacity(count * prime.words());
        for _ in 0..count {
            let salt: F = StandardUniform.sample(rng);
            words.extend_from_slice(&fields::element(&salt).unwrap_or_default()[..prime.words()]);
        }
        words
    }
    let draw = match prime {
        Prime::KoalaBear => draw::<KoalaBear>,
        Prime::BabyBear => draw::<BabyBear>,
        Prime::Goldilocks => draw::<Goldilocks>,
    };
    Box::new(move |counts| {
        let mut rng = generator();
        Vec::from_iter(counts.iter().map(|&count| draw(&mut *rng, count, prime)))
    })
}
