// Package validator implements 'rpp-node validator': submitting proof jobs to a cluster, fetching
// and verifying their proofs, checking health, and managing a validator's voting keys.
package validator
