//! Shortens the names of types for messages. No decision depends on a name.

/// Returns the name of a type without the paths of its parts.
pub(crate) fn short(name: &str) -> String {
    let mut text = String::new();
    for piece in name.split_inclusive(|c: char| !c.is_alphanumeric() && c != '_' && c != ':') {
        text.push_str(piece.rsplit("::").next().unwrap_or(piece));
    }
    text
}

/// Splits the name of a generic type into its head and its arguments.
pub(crate) fn split(name: &str) -> (&str, Vec<&str>) {
    let Some((head, rest)) = name.split_once('<') else {
        return (name, Vec::new());
    };
    let mut depth = 0;
    let separates = |c| {
        match c {
            '<' | '[' | '(' => depth += 1,
            '>' | ']' | ')' => depth -= 1,
            _ => {}
        }
        c == ',' && depth == 0
    };
    let list = rest.strip_suffix('>').unwrap_or(rest);
    (head, list.split(separates).map(str::trim).collect())
}

/// Names the part that is not supported in a PCS over a supported field and extension.
pub(crate) fn unsupported_pcs(full_name: &str, format: u32) -> String {
    const GENERATORS: [&str; 4] = ["ChaCha8Rng", "ChaCha12Rng", "ChaCha20Rng", "StdRng"];
    const TRANSFORMS: [&str; 6] = [
        "NaiveDft",
        "Radix2Bowers",
        "Radix2DFTSmallBatch",
        "Radix2Dit",
        "Radix2DitParallel",
        "RecursiveDft",
    ];
    let name = short(full_name);
    let (head, arguments) = split(&name);
    let (dft, trees, fri_trees, generator) = match (head, &arguments[..]) {
        ("HidingFriPcs", _) if format == 7 => {
            return "hiding FRI is supported only with Plonky3 0.8 and later".into();
        }
        ("HidingFriPcs", &[_, dft, trees, fri_trees, rng]) => (dft, trees, fri_trees, Some(rng)),
        ("TwoAdicFriPcs", &[_, dft, trees, fri_trees]) => (dft, trees, fri_trees, None),
        _ => return format!("the PCS {head} is not supported"),
    };
    if !TRANSFORMS.contains(&split(dft).0) {
        return format!("the DFT {dft} is not supported");
    }
    if split(fri_trees).1.last() != Some(&trees) {
        return format!("FRI's trees {fri_trees} differ in type from the trees over the traces");
    }
    if let Some(generator) = generator
        && !GENERATORS.contains(&generator)
    {
        return format!("the generator {generator} is not supported");
    }
    let (head, arguments) = split(trees);
    let (leaves, nodes, arity) = match (head, &arguments[..]) {
        ("MerkleTreeMmcs", &[_, _, leaves, nodes, arity, _]) => (leaves, nodes, arity),
        ("MerkleTreeHidingMmcs", &[_, _, leaves, nodes, rng, arity, _, salt]) => {
            if generator.is_none() {
                return "hiding Merkle trees are supported only with HidingFriPcs".into();
            }
            if generator != Some(rng) {
                return format!("the trees' generator {rng} differs in type from that of the PCS");
            }
            if !matches!(salt.parse(), Ok(4..=8)) {
                return format!("salts of {salt} elements are not supported");
            }
            (leaves, nodes, arity)
        }
        _ => return format!("the commitment scheme {trees} is not supported"),
    };
    if arity != "2" {
        return format!("Merkle trees of arity {arity} are not supported");
    }
    let suite = format!("the hash suite of {leaves} and {nodes}");
    match generator {
        // Other crates and other versions of rand have generators with the same names.
        Some(rng) => format!("{suite} is not supported, or {rng} is not that of rand 0.10"),
        None => format!("{suite} is not supported"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_removed() {
        assert_eq!(short("a::B<c::d::E, [f::G; 4], 2>"), "B<E, [G; 4], 2>");
    }

    #[test]
    fn the_unsupported_part_is_named() {
        let pcs = |dft: &str, trees: &str| {
            unsupported_pcs(
                &format!(
                    "p3_fri::TwoAdicFriPcs<F, {dft}, {trees}, ExtensionMmcs<F, E<F, 4>, {trees}>>"
                ),
                8,
            )
        };
        let blake = "MerkleTreeMmcs<F, u8, Leaves<Blake3>, Nodes<Blake3, 2, 32>, 2, 32>";
        assert_eq!(
            pcs("Radix2Dit<F>", blake),
            "the hash suite of Leaves<Blake3> and Nodes<Blake3, 2, 32> is not supported"
        );
        assert_eq!(pcs("my::Dft", blake), "the DFT Dft is not supported");
        assert_eq!(
            pcs("NaiveDft", "MerkleTreeMmcs<F, F, H, C, 4, 8>"),
            "Merkle trees of arity 4 are not supported"
        );
        assert_eq!(
            unsupported_pcs("p3_fri::HidingFriPcs<F>", 7),
            "hiding FRI is supported only with Plonky3 0.8 and later"
        );
        assert_eq!(
            unsupported_pcs("x::CirclePcs<F>", 8),
            "the PCS CirclePcs is not supported"
        );
    }

    #[test]
    fn the_unsupported_part_of_a_hiding_pcs_is_named() {
        let pcs = |generator: &str, salt: u32| {
            let trees = format!("MerkleTreeHidingMmcs<F, F, H, C, StdRng, 2, 8, {salt}>");
            let fri_trees = format!("ExtensionMmcs<F, E, {trees}>");
            let name = format!("HidingFriPcs<F, NaiveDft, {trees}, {fri_trees}, {generator}>");
            unsupported_pcs(&name, 8)
        };
        assert_eq!(pcs("my::Rng", 4), "the generator Rng is not supported");
        assert_eq!(
            pcs("ChaCha8Rng", 4),
            "the trees' generator StdRng differs in type from that of the PCS"
        );
        assert_eq!(pcs("StdRng", 3), "salts of 3 elements are not supported");
        assert_eq!(
            pcs("StdRng", 8),
            "the hash suite of H and C is not supported, or StdRng is not that of rand 0.10"
        );
    }
}
