// Package jobs implements the commands that give work to a cluster and follow it: 'rpp-node submit' and 'jobs', the
// subcommands of 'circuits' that register a circuit, and 'validator proofs', 'aggregations' and 'histories'.
package jobs
