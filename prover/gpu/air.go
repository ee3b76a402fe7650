package gpu

import (
	"slices"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/system"
)

// interpret runs a program over stripes of a table's matrices, in the program's order. The matrices must be
// column-major, and each stripe must begin with the first row of its shard.
func (r *run) interpret(kernel string, e shard.Evaluation, table int, mats []view, over stripes, more ...any) {
	for len(mats) < 3 { // nothing reads these
		mats = append(mats, mats[0])
	}
	p, periodic := e.Program.Flat(), r.periodic(table, kernel == "quotient")
	defer r.free(periodic.buffer)
	if periodic.width == 0 {
		periodic.view = mats[0]
	}
	from, to := over.position(), over.position()+over.rows()
	launches := pieces(over.rows(), gpusize.LaunchRows(r.job, table, p))
	rows := min(over.rows(), gpusize.GroupRows*pieces(over.rows(), launches*gpusize.GroupRows)) // a short last launch would take as long as the others
	code, scalars, scratch := constantsOf(p.Code), constantsOf(field.Words(e.Program.Scalars(e.Publics))), r.alloc(gpusize.RegisterWords(p.Registers, rows))
	defer r.free(scratch)
	for ; from < to; from += rows {
		count := min(rows, to-from)
		args := []any{count, code, len(p.Code) / 4, scalars, scratch, mats[0], mats[1], mats[2],
			periodic.view, periodicPlace(r.job, table), periodic.shift, from, ntt.Log(over.length), over.stride - over.length, r.job.LogHeights[table]}
		r.launch(source.AIR.For(r.x), kernel, pieces(count, source.Rows), 1, append(args, more...)...)
	}
}

// evaluate downloads each shard's part of each quotient. With keep, the values stay on the GPU instead.
func (r *run) evaluate(out results, shards shardRange, keep bool) {
	j := r.job
	for at := shards.from; at < shards.to; at++ {
		*out[at] = shard.Result{Kept: keep, Values: map[int][]field.E{}}
	}
	r.awaitTerminals()
	for table, m := range j.Round(system.Main).Mats {
		if !j.EvaluatedByShards(table) {
			continue
		}
		set, sampled := r.quotientSamples(table)
		rows := r.stripesOf(shards, j.LDELog(&m), func(at int) (int, int) {
			if sampled {
				return set.Rows(at)
			}
			return j.Among(&m, j.LogQuotient(table), at)
		})
		if rows.count == 0 {
			continue
		}
		if keep {
			r.quotient(r.keptQuotient(table).buffer, 0, table, rows)
			continue
		}
		values := r.alloc(rows.rows() * r.x.D)
		r.quotient(values, rows.position(), table, rows)
		if sampled {
			r.interpolateSamples(byRows(values, rows.rows(), r.x.D), set, rows)
		}
		all := r.downloadExt(values, rows.rows())
		for i := range rows.count {
			out[rows.shard(i)].Values[table] = portion(all, i, rows.count)
		}
		r.free(values)
	}
}

// quotient evaluates a table's quotient on stripes, into a buffer that begins at the position first.
func (r *run) quotient(values driver.Buffer, first, table int, rows stripes) {
	j := r.job
	var mats []view
	for _, k := range []system.RoundKind{system.Main, system.Permutation, system.Preprocessed} {
		if v, ok := r.commitment(k).byTable[table]; ok {
			mats = append(mats, v)
		}
	}
	r.flush() // The earlier kernels run while the host computes the weights.
	e := j.Constraints(table, &r.seen.Challenges, r.terminals[table])
	coefficients := constantsOf(field.Words(slices.Concat(e.Coefficients...)))
	r.interpret("quotient", e, table, mats, rows,
		j.Sys.LogCosets(), r.x.Base.RootInv(j.LogHeights[table]), r.twiddles, coefficients, e.Program.Outputs(), values, first)
}

// keptQuotient returns the place for all values of a table's quotient.
func (r *run) keptQuotient(table int) view {
	if _, ok := r.quotients[table]; !ok {
		height := 1 << r.job.LogQuotient(table)
		r.quotients[table] = byRows(r.alloc(height*r.x.D), height, r.x.D)
	}
	return r.quotients[table]
}

// chunk puts the values of a chunk of the quotient into the first rows of v: from the values that were kept, or else from
// the step. The last chunk of a table frees its values.
func (r *run) chunk(v view, mat int) {
	m := &r.job.Round(system.Quotient).Mats[mat]
	n := 1 << r.job.LogHeights[m.Table]
	values, kept := r.quotients[m.Table]
	if !kept {
		r.uploadMatrix(r.seen.Chunks[mat], ntt.Reversed, v) // which keeps the order
		if _, sampled := r.quotientSamples(m.Table); sampled {
			r.evaluateCoefficients(v.rows(0, n), r.chunkShift(m))
		}
		return
	}
	logChunks := r.job.Sys.Layout.Tables[m.Table].LogChunks
	first := field.ReverseBits(m.Chunk, logChunks) * n
	r.arrange(v, values.rows(first, first+n), 0)
	if m.Chunk == 1<<logChunks-1 {
		r.free(values.buffer)
		delete(r.quotients, m.Table)
	}
}
