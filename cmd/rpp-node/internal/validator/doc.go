// Package validator implements 'rpp-node validator': it checks health, and manages a validator's voting keys. Package
// jobs has the subcommands for proofs, aggregations and histories.
package validator
