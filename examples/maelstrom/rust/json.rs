//! Just enough JSON to need no crate: values are split into their parts, and otherwise stay text.

use std::collections::HashMap;

/// The parts of an object or array between its commas and colons.
pub fn items(text: &str) -> Vec<&str> {
    let text = text.trim();
    let inner = &text[1..text.len() - 1];
    let (mut depth, mut start, mut in_string, mut escaped) = (0, 0, false, false);
    let mut parts = Vec::new();
    for (i, c) in inner.char_indices() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => in_string = !in_string,
            _ if in_string => {}
            '{' | '[' => depth += 1,
            '}' | ']' => depth -= 1,
            ',' | ':' if depth == 0 => {
                parts.push(inner[start..i].trim());
                start = i + 1;
            }
            _ => {}
        }
    }
    parts.push(inner[start..].trim());
    parts.retain(|part| !part.is_empty());
    parts
}

pub fn fields(object: &str) -> HashMap<&str, &str> {
    items(object).chunks(2).map(|pair| (pair[0].trim_matches('"'), pair[1])).collect()
}

pub fn list<'a>(values: impl IntoIterator<Item = &'a String>) -> String {
    format!("[{}]", values.into_iter().map(String::as_str).collect::<Vec<_>>().join(","))
}
