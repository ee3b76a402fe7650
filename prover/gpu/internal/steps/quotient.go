package steps

import (
	"slices"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/system"
)

// evaluate downloads each shard's part of each quotient. With keep, the values stay on the GPU instead.
func (r *run[T]) evaluate(out results[T], shards shardRange, keep bool) {
	j := r.job
	for at := shards.from; at < shards.to; at++ {
		*out[at] = shard.ResultOf[T]{Kept: keep, Values: map[int][]T{}}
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
			return j.Among(&m, j.LogQuotient(table)-r.logParts(table), at)
		})
		if rows.count == 0 {
			continue
		}
		if keep {
			r.quotient(r.keptQuotient(table).buffer, 0, table, rows)
			continue
		}
		values := r.quotientValues(table, rows)
		r.then(func() {
			for part := range slices.Chunk(values, rows.rows()) {
				for i := range rows.count {
					result := out[rows.shard(i)]
					result.Values[table] = joined(result.Values[table], portion(part, i, rows.count))
				}
			}
		})
	}
}

// joined is append, but does not copy if the first list is empty.
func joined[T any](first, second []T) []T {
	if len(first) == 0 {
		return second
	}
	return append(first, second...)
}

// Quotient implements shard.AcceleratedOf.
func (r *run[T]) Quotient(c *system.Challenges[T], table int) ([]T, error) {
	r.seen.Challenges = *c
	r.awaitTerminals()
	values := r.quotientValues(table, oneStripe(0, 1<<r.logCommitted(table)))
	if r.wait(); r.Err != nil {
		r.runChecks()
		return nil, r.Err
	}
	return values, nil
}

// logCommitted is the log of the number of a table's committed rows.
func (r *run[T]) logCommitted(table int) int { return r.job.LogHeights[table] + r.job.Sys.LogCosets() }

// logParts is the log of the number of parts of a table's quotient domain, each of which has as many points as the table has
// committed rows. There are several only if the quotient has more chunks than the blow-up. The first part is committed.
func (r *run[T]) logParts(table int) int {
	return r.job.Sys.LogExtension(table) - r.job.Sys.LogCosets()
}

// quotientValues downloads a table's quotient on the same stripes of each part.
func (r *run[T]) quotientValues(table int, rows stripes) []T {
	count := rows.rows() << r.logParts(table)
	values := r.alloc(count * r.x.D)
	defer r.Free(values)
	r.quotient(values, rows.position(), table, rows)
	if set, sampled := r.quotientSamples(table); sampled {
		r.interpolateSamples(byRows(values, count, r.x.D), set, rows)
	}
	return r.downloadExt(values, count)
}

// quotient evaluates a table's quotient on the same stripes of each part, into a buffer that begins at the position first.
func (r *run[T]) quotient(values driver.Buffer, first, table int, rows stripes) {
	j, logParts := r.job, r.logParts(table)
	var committed []view
	for _, k := range []system.RoundKind{system.Main, system.Permutation, system.Preprocessed} {
		if v, ok := r.commitment(k).byTable[table]; ok {
			committed = append(committed, v)
		}
	}
	r.Flush() // The earlier kernels run while the host computes the weights.
	e := shard.ConstraintEvaluation(j, table, &r.seen.Challenges, r.terminals[table])
	for part := range 1 << logParts {
		shift := r.f.Exp(r.f.Root(j.LogQuotient(table)), uint64(field.ReverseBits(part, logParts)))
		start, mats := r.f.Mul(r.f.Generator(), shift), committed
		if part > 0 {
			mats = r.shiftedCopies(committed, j.LogHeights[table]+j.Sys.LogMasking(), shift)
		}
		coefficients := elementsOf(slices.Concat(portion(e.Coefficients, part, 1<<logParts)...))
		r.interpret(e, interpreterInput{table, mats, r.periodicOnCosets(table, start), rows}, func(p programArgs) {
			r.air.quotient(quotientArgs{
				programArgs: p, blowup: j.Sys.LogCosets(), start: start, end: r.f.RootInv(j.LogHeights[table]), twiddles: r.twiddles,
				coefficients: coefficients, outputs: e.Program.Outputs(),
				to: values, from: first - part*rows.rows(), // The kernel subtracts this modulo 2^32.
			})
		})
		if part > 0 {
			for _, v := range mats {
				r.Free(v.buffer)
			}
		}
	}
}

// shiftedCopies returns new matrices with the values of extensions at shift times their points. The polynomials have 2^log
// coefficients.
func (t *transformer) shiftedCopies(extensions []view, log int, shift field.Elem) (copies []view) {
	for _, from := range extensions {
		v := t.newColumns(from.height, from.width)
		t.arrange(v, from.rows(0, 1<<log), 0)
		t.extend(v, log, shift)
		copies = append(copies, v)
	}
	return copies
}

// keptQuotient returns the place for all values of a table's quotient.
func (r *run[T]) keptQuotient(table int) view {
	if _, ok := r.quotients[table]; !ok {
		height := 1 << r.job.LogQuotient(table)
		r.quotients[table] = byRows(r.alloc(height*r.x.D), height, r.x.D)
	}
	return r.quotients[table]
}

// chunk puts the values of a chunk of the quotient into the first rows of v: from the values that were kept, or else from
// the step. The last chunk of a table frees its values.
func (r *run[T]) chunk(v view, mat int) {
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
		r.Free(values.buffer)
		delete(r.quotients, m.Table)
	}
}
