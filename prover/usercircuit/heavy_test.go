package usercircuit_test

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"rpp-node/prover/engine"
	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/definition"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// estimate does a voter's work for a job of shape H whose table has been changed. It fails if that takes much memory.
func estimate(t *testing.T, logRows int, change func(*air.Table)) (registered.Job, error) {
	t.Helper()
	h := shapetest.H.WithLogRows(logRows)
	h.Queries = 1 // The proof of the widest table stays within its limit.
	s := h.Body(t)
	change(&s.Circuit.Tables[0])
	c, err := usercircuit.Body(definition.EncodeBody(s))
	if err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	job, err := c.Estimate(definition.EncodeStatement(h.Statement()))
	runtime.ReadMemStats(&after)
	if grown := after.Sys - before.Sys; grown > 128<<20 {
		t.Errorf("the estimate for 2^%d rows takes %d MiB", logRows, grown>>20)
	}
	return job, err
}

// addNodes adds so many sums to a table. Their operands have left the processor's caches.
func addNodes(table *air.Table, count int) {
	first := int32(len(table.Nodes))
	table.Nodes = append(table.Nodes, air.Node{Op: air.OpMain})
	for n := range int32(count) {
		table.Nodes = append(table.Nodes, air.Node{Op: air.OpAdd, A: first + n, B: first + n/2})
	}
}

func TestClusterAcceptsAndSplitsAHeavyJob(t *testing.T) {
	testenv.Long(t)
	job, err := estimate(t, 23, func(table *air.Table) {
		table.Width = 4000
		addNodes(table, 1_000_000)
	})
	work := time.Duration(job.Cost.Cells * engine.CellCost)
	if err != nil || work < 100*time.Hour || job.Cost.PeakBytes < 400e9 || job.Split.Blocks < 16 || job.Split.WireBytes <= 1<<30 {
		t.Errorf("%s of work, %d bytes of memory, the split %+v: %v", work, job.Cost.PeakBytes, job.Split, err)
	}
}

func TestClusterRefusesAbsurdWork(t *testing.T) {
	_, err := estimate(t, 25, func(table *air.Table) {
		*table = air.Table{Name: "absurd", Width: registered.MaxColumns, Packed: true, MaxDegree: air.NoDegreeHint, LogChunks: 1}
	})
	if !errors.Is(err, registered.ErrLimit) || !strings.Contains(err.Error(), "cells of work") {
		t.Errorf("got %v", err)
	}
}
