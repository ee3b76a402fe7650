//go:build linux

package prediction

import (
	"bufio"
	"cmp"
	"math/rand/v2"
	"os"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

const (
	// Tables have at least 2^leastLogRows rows, which is enough to mask the queries of a hiding proof.
	leastLogRows = 8
	mostLogRows  = 20
	// mostGrinding keeps grinding a minor part of a proof. Its duration is random, so no model can predict a proof that
	// consists of grinding.
	mostGrinding = 18
)

// draw returns a random design whose proof has between half of the given cells of work and all of them. The number
// chooses the extension, the hash suite and hiding, so that any ten consecutive numbers have all of them.
func draw(tb testing.TB, random *rand.Rand, number int, cells uint64) shapetest.Design {
	extensions := []*field.Ext{field.KoalaBear4, field.BabyBear4, field.KoalaBear5, field.BabyBear8, field.KoalaBear4, field.BabyBear5, field.KoalaBear8}
	d := shapetest.Design{
		Ext: extensions[number%len(extensions)], Hash: merkle.Kind(number % 4), Hides: number%3 == 2,
		LogBlowup: 1 + random.IntN(4), LogArity: 1 + random.IntN(4), Grinding: random.IntN(mostGrinding + 1),
	}
	for range 1 + random.IntN(3) {
		width := 4 << random.IntN(9)
		t := shapetest.Table{Free: 2 + random.IntN(width), Derived: 1 + random.IntN(width), Terms: 1 << random.IntN(4), Degree: 2 + random.IntN(6)}
		if random.IntN(2) == 0 {
			t.Lookups = 1 + random.IntN(min(width, 48))
		}
		t.LogRows = mostLogRows - random.IntN(4)*len(d.Tables)
		d.Tables = append(d.Tables, t)
	}
	s := d.System(tb)
	for range mostLogRows - leastLogRows {
		if job, err := jobOf(d, s); err == nil && job.Cost.Cells <= cells {
			break
		}
		for i := range d.Tables {
			d.Tables[i].LogRows = max(d.Tables[i].LogRows-1, leastLogRows)
		}
	}
	return d
}

// jobOf is what the leader computes from the shapes.
func jobOf(d shapetest.Design, s *system.System) (registered.Job, error) {
	_, job, err := registered.PrepareAttached(s, tenant, definition.EncodeStatement(d.Statement()), [32]byte{})
	return job, err
}

// write writes the files of a job with new traces, and returns the flags that name them.
func write(d shapetest.Design, tb testing.TB, stem string, random *rand.Rand) (flags []string) {
	file, err := os.Create(stem + ".traces")
	if err != nil {
		tb.Fatal(err)
	}
	buffered := bufio.NewWriter(file)
	if err := cmp.Or(
		definition.WriteTraces(buffered, d.Traces(random)), buffered.Flush(), file.Close(),
		os.WriteFile(stem+".circuit", definition.Encode(d.System(tb)), 0o600),
		os.WriteFile(stem+".statement", definition.EncodeStatement(d.Statement()), 0o600),
	); err != nil {
		tb.Fatal(err)
	}
	return []string{"--circuit", stem + ".circuit", "--statement", stem + ".statement", "--traces", stem + ".traces"}
}
