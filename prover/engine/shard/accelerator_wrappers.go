package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// Refusal is an Accelerator that answers every step with an error.
type Refusal struct{ Err error }

// Take implements Accelerator.
func (r Refusal) Take(j *Job, _ []matrix.Matrix) Accelerated {
	if j.Sys.Ext.Wide() {
		return refused[field.EWide](r)
	}
	return refused[field.E](r)
}

// FillsPermutations implements Accelerator.
func (Refusal) FillsPermutations(*field.Field) bool { return false }

type refused[T field.Element] Refusal

func (r refused[T]) Terminal(*system.Challenges[T], int) (total T, err error) { return total, r.Err }
func (r refused[T]) Quotient(*system.Challenges[T], int) ([]T, error)         { return nil, r.Err }
func (r refused[T]) Do(*StepOf[T], int) (ResultOf[T], error)                  { return ResultOf[T]{}, r.Err }
func (refused[T]) Start(*StepOf[T], []int, device.Device)                     {}
func (refused[T]) Release()                                                   {}

// Timed is an Accelerator that reports when the prover waits for another accelerator.
type Timed struct {
	Accelerator
	// Begin is called before each method of a job except Release. Its result is called afterwards.
	Begin func() (end func())
}

// Take implements Accelerator.
func (t Timed) Take(j *Job, traces []matrix.Matrix) Accelerated {
	job := t.Accelerator.Take(j, traces)
	if j.Sys.Ext.Wide() {
		return timedJob[field.EWide]{job.(AcceleratedOf[field.EWide]), t.Begin}
	}
	return timedJob[field.E]{job.(AcceleratedOf[field.E]), t.Begin}
}

type timedJob[T field.Element] struct {
	AcceleratedOf[T]
	begin func() (end func())
}

func (t timedJob[T]) Terminal(c *system.Challenges[T], table int) (T, error) {
	defer t.begin()()
	return t.AcceleratedOf.Terminal(c, table)
}

func (t timedJob[T]) Quotient(c *system.Challenges[T], table int) ([]T, error) {
	defer t.begin()()
	return t.AcceleratedOf.Quotient(c, table)
}

func (t timedJob[T]) Start(s *StepOf[T], shards []int, host device.Device) {
	defer t.begin()()
	t.AcceleratedOf.Start(s, shards, host)
}

func (t timedJob[T]) Do(s *StepOf[T], shard int) (ResultOf[T], error) {
	defer t.begin()()
	return t.AcceleratedOf.Do(s, shard)
}
