//! Makes and loads the state of a key: its commitment and its export, without the extension of the preprocessed columns.

use std::cell::LazyCell;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use p3::air::symbolic::{SymbolicAirBuilder, SymbolicExpressionExt};
use p3::air::{Air, BaseAir};
use p3::batch_stark::ProverData;
use p3::field::Algebra;
use p3::lookup::{InteractionSymbolicBuilder, Lookup};
use p3::uni_stark::{StarkGenericConfig, Val};

use super::circuit::{Export, SetUp, global};
use super::export::pcs_types::commitment;
use super::export::{fields, uni};
use super::facts::FORMAT;
use super::light_commit::{Committer, another_scheme, commit, values_checksum};
use super::lookups::{LookupBudgets, derive_lookups, export_recorded, record};
use super::p3;
use super::salts::{FieldSalts, Generator};
use super::symbolic::IS_06;
use crate::Error;
use crate::base::erased::Type;
use crate::base::freeing::Postponement;
use crate::base::panics::guarded;
use crate::export::call::return_freed_columns;
use crate::export::key::{KeySpec, KeyState, Salts, Size, stale};
use crate::export::quotient::Quotient;
use crate::export::reading::Reading;
use crate::export::stand_in::StandIn;
use crate::format::as_bytes;
use crate::format::definition::{Circuit, Outline, Periodic, Table, encode, encode_body};
use crate::format::handle::{Record, lasting_checksum};
use crate::format::scheme::{Kind, Parameters};
use crate::transport::engine;
use crate::weakness::{Tolerance, leaks, refuse};

const RELEASE: u32 = if IS_06 { 6 } else { FORMAT };

/// The settings of a set-up.
pub(crate) struct Request {
    pub generator: Generator,
    pub lookup_budgets: Option<LookupBudgets>,
    pub stand_in: Option<Result<Arc<StandIn>, Error>>,
    pub tolerance: Tolerance,
    pub committer: Committer,
}

/// What a set-up starts from.
pub(crate) enum Origin {
    /// The logarithm of each table's height, including the doubling by a hiding configuration.
    DegreeBits(Vec<usize>),
    /// A saved key, which is compared with the circuit instead of committing again.
    Saved(Record),
}

impl Origin {
    pub(crate) fn saved(bytes: &[u8]) -> Result<Self, Error> {
        Record::decode(bytes).map(Self::Saved)
    }

    fn degree_bits(&self) -> &[usize] {
        match self {
            Self::DegreeBits(bits) => bits,
            Self::Saved(record) => &record.degree_bits,
        }
    }
}

/// Returns the state of one AIR's key.
pub(crate) fn uni<SC: StarkGenericConfig, A: Air<SymbolicAirBuilder<Val<SC>>>>(
    config: &SC,
    air: &A,
    origin: &Origin,
    request: &Request,
) -> Result<Arc<KeyState>, Error> {
    let set_up = begin(
        config,
        std::slice::from_ref(air),
        Kind::Uni,
        origin,
        request,
    )?;
    let export: &Export<'_, _, _> = &|table| uni::export::<SC, A>(table, config.is_zk());
    let _freeing = Postponement::begin();
    open(&set_up, &[&[]], export, origin, request)
}

/// Returns the state of a batch's key, and upstream's data without its tree.
pub(crate) fn batch<SC, A>(
    config: &SC,
    airs: &[A],
    origin: &Origin,
    request: &Request,
) -> Result<(Arc<KeyState>, ProverData<SC>), Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let set_up = begin(config, airs, Kind::Batch, origin, request)?;
    let (bits, budgets) = (set_up.degree_bits, request.lookup_budgets.as_ref());
    let _freeing = Postponement::begin();
    let recorded = record::<SC, A>(airs);
    let mut data = guarded(|| derive_lookups(config, &recorded, bits, budgets, set_up.threads > 1))
        .map_err(|panic| {
            Error::invalid(format!("Plonky3 derives no lookups from the AIRs: {panic}"))
        })??;
    let lookups = Vec::from_iter(data.common.lookups.iter().map(|lookups| &lookups[..]));
    let export: &Export<'_, _, _> =
        &|table| export_recorded::<SC, A>(&recorded, table, config.is_zk());
    let key = open(&set_up, &lookups, export, origin, request)?;
    let commitment = commitment::<SC>(&key);
    data.common.preprocessed = commitment.map(|commitment| global::<SC, A>(airs, bits, commitment));
    Ok((key, data))
}

/// Checks the number of tables, and reads the configuration or its stand-in.
fn begin<'a, SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    config: &'a SC,
    airs: &'a [A],
    kind: Kind,
    origin: &'a Origin,
    request: &Request,
) -> Result<SetUp<'a, SC, A>, Error> {
    if let Origin::Saved(saved) = origin {
        if saved.release != RELEASE {
            return Err(stale("it was made for another release of Plonky3"));
        }
        if saved.degree_bits.len() != airs.len() {
            return Err(stale("the number of tables has changed"));
        }
    }
    let reading = (request.stand_in.clone()).map_or_else(Reading::default, Reading::like);
    SetUp::new(config, airs, origin.degree_bits(), kind, reading)
}

/// Exports the circuit, and then commits to its columns or compares it with the saved key.
fn open<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    set_up: &SetUp<'_, SC, A>,
    lookups: &[&[Lookup<Val<SC>>]],
    export: &Export<'_, Val<SC>, A>,
    origin: &Origin,
    request: &Request,
) -> Result<Arc<KeyState>, Error> {
    let _span = tracing::info_span!("set up with rpp-node").entered();
    let (outline, (circuit, tables)) = (set_up.outline()?, set_up.export(lookups, export)?);
    let spec = key_spec::<SC>(set_up.config, &outline, &circuit, &request.generator)?;
    let committer = &request.committer;
    let in_cluster = committer.identity.is_some();
    if committer.uses_engine {
        // A verifier cannot leak a witness. If its key proves later, that call is checked.
        refuse(leaks(&outline), committer.deadline.accepted(), in_cluster)?;
    }
    (request.tolerance).check(&outline, &circuit.hashing, &tables, in_cluster)?;

    let no_tables = Outline {
        parameters: outline.parameters.clone(),
        shapes: Vec::new(),
    };
    let body_checksum = |outline, tables| {
        lasting_checksum([encode_body(outline, &circuit, tables, Periodic::Unfixed)])
    };
    let encoded = LazyCell::new(|| encode(&outline, &circuit, &tables, 0));
    let periodic = periodic_checksum(&tables);
    let mut record = Record {
        release: RELEASE,
        degree_bits: set_up.degree_bits.to_vec(),
        commitment: Vec::new(),
        scheme: body_checksum(&no_tables, &[]),
        circuit: match periodic {
            // Without periodic columns, the engine's body has nothing to fix.
            None => lasting_checksum([&encoded.body]),
            Some(_) => body_checksum(&outline, &tables),
        },
        salts: spec.salts_checksum(),
        values: 0,
        periodic,
    };
    if let Origin::Saved(saved) = origin {
        compare(saved, &record)?;
    }
    let spare_bytes = match committer.uses_engine {
        true => {
            engine::check_circuit(committer.identity.as_deref(), &encoded, &committer.deadline)?
        }
        false => 0,
    };

    let prime = outline.parameters.prime;
    if let Origin::Saved(saved) = origin {
        record.commitment = saved.commitment.clone();
        record.values = saved.values;
    } else if spec.sizes.is_empty() {
        record.values = values_checksum(&set_up.values()?, prime)?;
    } else {
        (record.commitment, record.values) =
            commit(set_up, &spec, &encoded, committer, spare_bytes)?;
    }
    drop(encoded);
    let key = KeyState {
        serial: KeyState::next_serial(),
        spec,
        record,
        quotients: Quotient::of_tables(&outline, &tables),
        tables,
        is_registered: AtomicBool::new(true),
    };
    if let Origin::Saved(_) = origin {
        let values = set_up.values().map_err(stale)?;
        key.check_values(values_checksum(&values, prime)?)?;
    }
    return_freed_columns(&outline);
    if !key.spec.sizes.is_empty() && commitment::<SC>(&key).is_none() {
        return Err(match origin {
            Origin::Saved(_) => stale("its commitment cannot be decoded"),
            Origin::DegreeBits(_) => Error::unsupported(
                "the configuration has another type of commitment than a Merkle cap",
            ),
        });
    }
    Ok(Arc::new(key))
}

/// Returns the checksum of all periodic values, unless there are none.
fn periodic_checksum(tables: &[Table]) -> Option<u64> {
    let mut columns = tables.iter().flat_map(|table| &table.periodic).peekable();
    columns.peek()?;
    Some(lasting_checksum(columns.map(|column| as_bytes(column))))
}

/// Names the first difference between a saved key and the present circuit, apart from its values.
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
            saved.periodic.is_some() && saved.periodic != present.periodic,
            "the values of the periodic columns have changed",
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

/// Refuses a table whose extension exceeds the field's largest domain.
fn check_domain(parameters: &Parameters, table: usize, log_rows: u32) -> Result<(), Error> {
    if log_rows.saturating_add(parameters.log_cosets()) > parameters.prime.two_adicity() {
        return Err(Error::too_large(format!(
            "the field has no domain for the extension of table {table}"
        )));
    }
    Ok(())
}

fn key_spec<SC: StarkGenericConfig>(
    config: &SC,
    outline: &Outline<'_>,
    circuit: &Circuit,
    generator: &Generator,
) -> Result<KeySpec, Error> {
    let parameters = outline.parameters.clone();
    let prime = fields::prime(Type::of::<Val<SC>>())?;
    if prime != parameters.prime || config.is_zk() != parameters.log_masking() as usize {
        return Err(another_scheme());
    }
    for (table, shape) in outline.shapes.iter().enumerate() {
        check_domain(&parameters, table, shape.log_height)?;
    }
    let mut sizes = Vec::new();
    for (_, shape) in outline.preprocessed_shapes() {
        let (width, rows) = (shape.preprocessed_width, 1 << shape.log_height);
        sizes.push(Size { width, rows });
    }
    let has_salts = parameters.salt() > 0 && !sizes.is_empty();
    let salts = has_salts.then(|| {
        let generator = generator.clone();
        Box::new(FieldSalts { generator, prime }) as Box<dyn Salts>
    });
    let hashing = circuit.hashing.clone();
    let key = KeySpec {
        parameters,
        hashing,
        sizes,
        salts,
    };
    let [first, second] = [(); 2].map(|()| key.salts_checksum());
    if first != second {
        return Err(Error::Invalid {
            reason: "the generator of the salts does not repeat its output".into(),
            remedy:
                "Give with_salts a function that seeds a new generator, always with the same seed."
                    .into(),
        });
    }
    Ok(key)
}
