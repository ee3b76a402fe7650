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
pub(crate) fn unsupported_pcs(full_name: &str) -> String {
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
    let (dft, trees, fri_trees) = match (head, &arguments[..]) {
        ("HidingFriPcs", _) => return "hiding FRI is not supported yet".into(),
        ("TwoAdicFriPcs", &[_, dft, trees, fri_trees]) => (dft, trees, fri_trees),
        _ => return format!("the PCS {head} is not supported"),
    };
    if !TRANSFORMS.contains(&split(dft).0) {
        return format!("the DFT {dft} is not supported");
    }
    if split(fri_trees).1.last() != Some(&trees) {
        return format!("FRI's trees {fri_trees} differ in type from the trees over the traces");
    }
    match split(trees) {
        ("MerkleTreeHidingMmcs", _) => "hiding Merkle trees are not supported yet".into(),
        ("MerkleTreeMmcs", arguments) => match arguments[..] {
            [_, _, leaves, nodes, "2", _] => {
                format!("the hash suite of {leaves} and {nodes} is not supported")
            }
            [_, _, _, _, arity, _] => format!("Merkle trees of arity {arity} are not supported"),
            _ => format!("the commitment scheme {trees} is not supported"),
        },
        _ => format!("the commitment scheme {trees} is not supported"),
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
            unsupported_pcs(&format!(
                "p3_fri::TwoAdicFriPcs<F, {dft}, {trees}, ExtensionMmcs<F, E<F, 4>, {trees}>>"
            ))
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
            unsupported_pcs("p3_fri::HidingFriPcs<F>"),
            "hiding FRI is not supported yet"
        );
        assert_eq!(
            unsupported_pcs("x::CirclePcs<F>"),
            "the PCS CirclePcs is not supported"
        );
    }
}
