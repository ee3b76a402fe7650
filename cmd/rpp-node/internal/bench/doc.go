// Package bench implements 'rpp-node bench', which measures the prover on benchmark circuits and on
// the built-in families, and compares it with another build or with upstream Plonky3.
package bench
