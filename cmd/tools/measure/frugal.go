package main

import "rpp-node/prover/platform/testenv/paired"

func frugalMeasurement() measurement {
	column := func(heading string) cell { return cellOf("frugal", "Poseidon2 AIR, 2^16 rows", heading) }
	return measurement{
		Name: "frugal", About: "a proof in frugal mode beside an ordinary proof, on two threads", Pairs: 4, MaxPairs: 8, sample: sampleFrugal,
		Figures: []figure{
			{Name: "time", About: "time in frugal mode ÷ the ordinary time", Cell: column("time")},
			{Name: "peak", About: "peak memory in frugal mode ÷ the ordinary peak", Cell: column("peak memory")},
		},
	}
}

func sampleFrugal(s *session, done, count int) ([]paired.Sample, error) {
	pair := done
	return s.repeat(done, count, func(program string) ([]paired.Sample, error) {
		type run struct {
			ProveMS   float64 `json:"prove_ms"`
			PeakBytes float64 `json:"peak_memory_bytes"`
		}
		runs := map[bool]run{}
		frugalFirst := paired.SubjectFirst(pair)
		pair++
		for _, frugal := range []bool{frugalFirst, !frugalFirst} {
			// Without a limit, neither side would release the memory that it does not use.
			args := []string{"bench", "--circuit=poseidon2", "--log-rows=16", "--hash=keccak", "--threads=2", "--memory-limit=8GiB"}
			if frugal {
				args = append(args, "--frugal")
			}
			var r run
			if _, err := s.runJSON(&r, program, args...); err != nil {
				return nil, err
			}
			runs[frugal] = r
		}
		return []paired.Sample{
			{Name: "time", Value: runs[true].ProveMS / runs[false].ProveMS},
			{Name: "peak", Value: runs[true].PeakBytes / runs[false].PeakBytes},
		}, nil
	})
}
