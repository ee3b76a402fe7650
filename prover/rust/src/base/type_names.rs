//! Shortens the names of types for messages. No name can cause a type to be accepted.

/// Returns the name of a type without the paths of its parts.
pub(crate) fn short(name: &str) -> String {
    let mut text = String::new();
    for piece in name.split_inclusive(|c: char| !c.is_alphanumeric() && c != '_' && c != ':') {
        text.push_str(last_segment(piece));
    }
    text
}

/// Returns the name of an AIR's type without its path and its arguments.
pub(crate) fn air(name: &str) -> String {
    split(&short(name)).0.to_owned()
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

/// Returns the last segment of a path.
pub(crate) fn last_segment(path: &str) -> &str {
    path.rsplit("::").next().unwrap_or(path)
}

/// Returns a name that fits into a sentence. A type from outside Plonky3 keeps the name of its crate,
/// because it may be named like a supported type.
pub(crate) fn brief(name: &str) -> String {
    const MAX_LEN: usize = 48;
    let mut text = short(name);
    if text.len() > MAX_LEN
        && let Some((head, _)) = text.split_once('<')
    {
        text = format!("{head}<..>");
    }
    match split(name).0.split_once("::") {
        Some((source, _)) if !source.starts_with("p3_") && !source.starts_with('&') => {
            format!("{source}::{text}")
        }
        _ => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_removed() {
        assert_eq!(short("a::B<c::d::E, [f::G; 4], 2>"), "B<E, [G; 4], 2>");
    }
}
