// Package jobs implements JobService, except for Verify: it accepts submissions and imports, answers
// queries about jobs, and serves released proofs. docs/job-lifecycle.md follows a job through
// this package and the others.
package jobs
