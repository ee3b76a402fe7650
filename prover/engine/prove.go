package engine

import (
	"io"

	"rpp-node/prover/driver"
)

// Prove makes the proof of a job under the options. Users' circuits, families and aggregates all call it, so an option
// needs no code for each of them. The job's group comes from TakeSeat.
func Prove(job *driver.Job, o Options) ([]byte, error) {
	job.MemoryLimit, job.Progress = o.MemoryLimit, o.Progress
	return job.Prove(ProverOptions(o))
}

// Help takes part in the proof for which the other end of the stream runs Prove. Closing the stream stops it.
func Help(job *driver.Job, stream io.ReadWriteCloser, o Options) error {
	job.MemoryLimit = o.MemoryLimit
	return job.Help(stream, ProverOptions(o))
}
