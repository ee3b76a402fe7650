package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/usercircuit/shapetest"
)

// A splitShape is a circuit with its inputs. All its measurements share its files.
type splitShape struct {
	name, about string
	files       func(testing.TB) (circuit, statement, traces []byte) // nil if the files exist already
	stem        string                                               // the path of the files without their endings
	// These are one device's CPU times for its first and for a later whole proof. They are 0 until they are measured.
	first, whole time.Duration
	// These are the latencies of those proofs.
	firstAlone, laterAlone time.Duration
}

// latencyAlone falls back to the CPU time if the whole proof was not measured.
func (shape *splitShape) latencyAlone(first bool) time.Duration {
	if first {
		return cmp.Or(shape.firstAlone, shape.first)
	}
	return cmp.Or(shape.laterAlone, shape.whole)
}

// defaultLogRowsOfH lets 16 workers of shape H fit into 8 GiB.
const defaultLogRowsOfH = 14

func (o splitOptions) shapes() []*splitShape {
	h := shapetest.H.WithLogRows(cmp.Or(o.LogRows, defaultLogRowsOfH))
	shapes := []*splitShape{
		{name: "h", about: "H", files: h.Files},
		{name: "a", about: "A", files: withLogRows(shapetest.A, o.LogRows).Files},
		{name: "b", about: "B", files: withLogRows(shapetest.B, o.LogRows).Files},
	}
	if o.Circuit != "" {
		shapes = append(shapes, &splitShape{name: "circuit", about: filepath.Base(o.Circuit), stem: o.Circuit})
	}
	for _, shape := range shapes {
		shape.first, shape.whole = o.Whole, o.Whole
	}
	return shapes
}

// withLogRows scales all tables like the first table, which is the tallest. Zero keeps the heights.
func withLogRows(d shapetest.Design, logRows int) shapetest.Design {
	shift := cmp.Or(logRows, d.Tables[0].LogRows) - d.Tables[0].LogRows
	d.Tables = slices.Clone(d.Tables)
	for i := range d.Tables {
		d.Tables[i].LogRows += shift
	}
	return d
}

// prepare writes the files, unless an earlier measurement has done so. It measures the whole proof with the subject again
// for each measurement, because the speed of a shared machine changes within minutes.
func (shape *splitShape) prepare(s *session, o splitOptions, program string) error {
	if shape.stem == "" {
		stem := filepath.Join(s.shared, "shape-"+shape.name)
		if err := writeCircuit(s.tb, stem, shape.files); err != nil {
			return err
		}
		shape.stem = stem
	}
	if o.Whole != 0 {
		return nil
	}
	return s.within(func(s *session) error {
		c, err := o.startSplitCluster(s, "whole", program, 1, fullSpeed)
		if err != nil {
			return err
		}
		var times, latencies [3]time.Duration
		for i := range times {
			if times[i], latencies[i], err = c.proveUntimed(shape.stem); err != nil {
				return err
			}
		}
		shape.first, shape.firstAlone = times[0], latencies[0]
		shape.laterAlone = (latencies[1] + latencies[2]) / 2
		// The shortest time is the least disturbed, and the least favourable to a split.
		if shape.whole = slices.Min(times[:]); shape.whole <= 0 {
			return errors.New("the device's CPU time is unknown; the kernel needs CONFIG_PROC_CHILDREN")
		}
		s.say(fmt.Sprintf("whole proofs of %s on one device: CPU times of %.2f s (first), %.2f s and %.2f s; latencies of %.2f s (first) and %.2f s",
			shape.about, times[0].Seconds(), times[1].Seconds(), times[2].Seconds(), shape.firstAlone.Seconds(), shape.laterAlone.Seconds()))
		return nil
	})
}

func writeCircuit(tb testing.TB, stem string, files func(testing.TB) (circuit, statement, traces []byte)) error {
	circuit, statement, traces := files(tb)
	return errors.Join(os.WriteFile(stem+".circuit", circuit, 0o600), os.WriteFile(stem+".statement", statement, 0o600),
		os.WriteFile(stem+".traces", traces, 0o600))
}
