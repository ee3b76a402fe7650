// Package output formats what commands print: tables that fit the terminal, JSON, sizes, times and
// quantiles.
//
// Table and Line remove control characters, because their text may come from a file or from another
// node.
package output
