// Package jobplan converts the prover's plans for a job, and the log's records of them, to the scheduler's values. It also
// finds the attempt that has proved a job, its workers and their shards. It is separate from jobspec, so that a client
// does not link the scheduler.
package jobplan
