//! Reads the JSON formats rpp-circuit-1 and rpp-instance-1 as a case without traces.

use rpp_p3_conformance::case::{
    Case, Field, Grinding, Kind, Lookup, Message, Node, Release, Scheme, Step, Suite, Table, Types,
};
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct Circuit {
    field: String,
    degree: usize,
    hash: String,
    fri: Fri,
    seed: Vec<u64>,
    tables: Vec<JsonTable>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Fri {
    log_blowup: usize,
    log_final_poly_len: usize,
    max_log_arity: usize,
    num_queries: usize,
    commit_pow_bits: usize,
    query_pow_bits: usize,
    cap_height: usize,
}

#[derive(Deserialize)]
struct JsonTable {
    width: usize,
    preprocessed: Option<Preprocessed>,
    main_next: bool,
    preprocessed_next: bool,
    max_degree: Option<usize>,
    nodes: Vec<Vec<Value>>,
    constraints: Vec<usize>,
    lookups: Vec<JsonLookup>,
}

#[derive(Default, Deserialize)]
struct Preprocessed {
    width: usize,
    values: Vec<u64>,
}

#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
enum JsonLookup {
    Local {
        tuples: Vec<JsonMessage>,
    },
    Global {
        bus: String,
        #[serde(flatten)]
        message: JsonMessage,
    },
    Exclusive {
        bus: String,
        branches: Vec<Branch>,
    },
}

#[derive(Deserialize)]
struct JsonMessage {
    fields: Vec<usize>,
    count: usize,
    weight: u32,
}

#[derive(Deserialize)]
struct Branch {
    flag: usize,
    #[serde(flatten)]
    message: JsonMessage,
}

#[derive(Deserialize)]
struct Instance {
    log_heights: Vec<usize>,
    public_values: Vec<Vec<u64>>,
}

pub fn read_case(circuit: &[u8], instance: &[u8]) -> Result<Case, String> {
    let circuit: Circuit = serde_json::from_slice(circuit).map_err(|e| format!("circuit: {e}"))?;
    let instance: Instance =
        serde_json::from_slice(instance).map_err(|e| format!("instance: {e}"))?;
    let field = match (circuit.field.as_str(), circuit.degree) {
        ("koalabear", 4) => Field::KoalaBear4,
        ("koalabear", 5) => Field::KoalaBear5,
        ("babybear", 4) => Field::BabyBear4,
        other => return Err(format!("unknown field and degree {other:?}")),
    };
    let suite = match circuit.hash.as_str() {
        "poseidon2" => Suite::Poseidon2,
        "keccak" => Suite::Keccak,
        other => return Err(format!("unknown hash {other:?}")),
    };
    let fri = circuit.fri;
    let scheme = Scheme {
        log_blowup: fri.log_blowup,
        log_final_poly_len: fri.log_final_poly_len,
        max_log_arity: fri.max_log_arity,
        num_queries: fri.num_queries,
        cap_height: fri.cap_height,
        fri_cap_height: fri.cap_height,
        grinding: Grinding {
            fold: fri.commit_pow_bits,
            query: fri.query_pow_bits,
            ..Grinding::default()
        },
        start_steps: circuit.seed.into_iter().map(Step::Observe).collect(),
        ..Scheme::default()
    };
    let statements = instance.log_heights.into_iter().zip(instance.public_values);
    let tables = circuit.tables.into_iter().zip(statements).map(table);
    Ok(Case {
        types: Types {
            release: Release::V07,
            field,
            suite,
            salt: None,
        },
        kind: Kind::Batch,
        scheme,
        tables: tables.collect::<Result<_, _>>()?,
    })
}

fn table((table, (log_height, publics)): (JsonTable, (usize, Vec<u64>))) -> Result<Table, String> {
    let preprocessed = table.preprocessed.unwrap_or_default();
    let nodes = table
        .nodes
        .iter()
        .map(|n| node(n).ok_or_else(|| format!("unknown node {n:?}")));
    Ok(Table {
        log_height,
        publics,
        width: table.width,
        preprocessed_width: preprocessed.width,
        preprocessed: preprocessed.values,
        main_next: table.main_next,
        preprocessed_next: table.preprocessed_next,
        degree_hint: table.max_degree,
        nodes: nodes.collect::<Result<_, _>>()?,
        constraints: table.constraints,
        lookups: table.lookups.into_iter().map(lookup).collect(),
        ..Table::default()
    })
}

fn node(node: &[Value]) -> Option<Node> {
    let (operation, operands) = node.split_first()?;
    let operands = operands.iter().map(|value| value.as_u64()?.try_into().ok());
    let operands: Vec<usize> = operands.collect::<Option<_>>()?;
    Some(match (operation.as_str()?, operands.as_slice()) {
        ("const", &[value]) => Node::Constant(value.try_into().ok()?),
        ("main", &[row, column]) => Node::Main {
            next: row == 1,
            column,
        },
        ("prep", &[row, column]) => Node::Preprocessed {
            next: row == 1,
            column,
        },
        ("pub", &[index]) => Node::Public(index),
        ("first", []) => Node::First,
        ("last", []) => Node::Last,
        ("trans", []) => Node::Transition,
        ("add", &[a, b]) => Node::Add(a, b),
        ("sub", &[a, b]) => Node::Sub(a, b),
        ("mul", &[a, b]) => Node::Mul(a, b),
        ("neg", &[a]) => Node::Neg(a),
        _ => return None,
    })
}

fn lookup(lookup: JsonLookup) -> Lookup {
    let convert = |JsonMessage {
                       fields,
                       count,
                       weight,
                   }| Message {
        fields,
        count,
        weight,
    };
    match lookup {
        JsonLookup::Local { tuples } => Lookup::Local(tuples.into_iter().map(convert).collect()),
        JsonLookup::Global { bus, message } => Lookup::Global(bus, convert(message)),
        JsonLookup::Exclusive { bus, branches } => {
            let branches = branches.into_iter().map(|b| (b.flag, convert(b.message)));
            Lookup::Exclusive(bus, branches.collect())
        }
    }
}
