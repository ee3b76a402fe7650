package engine

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/stark/footprint"
)

// The fastest way to make a proof stores every low-degree extension (LDE), and may not fit in memory. Two independent
// choices save memory by recomputing rows instead:
//
//   - The Mode applies to the proof's own LDEs. Normal mode stores them, and frugal mode recomputes them.
//   - The KeyKind applies to the LDE of the preprocessed columns. An ordinary proving key stores all of it, a compact
//     key stores a part, and a divided key stores only the values before extension.
//
// A plan is a mode and a kind of key, with the predicted memory (footprint) of the two. This file lists the plans that
// are worth considering, so that a caller can take the first that fits. For example, with two kinds of key:
//
//	plan, the fastest first   memory   listed
//	normal, ordinary key      10 GB    yes
//	normal, compact key        7 GB    yes
//	frugal, ordinary key       8 GB    no, because the previous plan is both faster and smaller
//	frugal, compact key        4 GB    yes

// Plans lists the ways to make the proof, the preferred way first. Local provers, a worker's devices and the
// leader's predictions all choose from this list, so a rule about modes or keys belongs in this file.
//
// The list has, in this order:
//   - a split among several processes, if want.Split is set;
//   - a proof on a GPU, if want.GPU is set and a GPU supports the circuit and the key;
//   - the plans for this CPU alone, each of which needs less memory than the previous such plan.
//
// If want is frugal (see Mode) and not split, the list has only the frugal plan that needs the least memory.
func (s Dimensions) Plans(want Mode) ProvingPlans {
	keys := s.keyPlans()
	fastestKey := keys[0]
	var plans ProvingPlans
	var notice string
	if want.GPU {
		if err := capability.GPU.Check(capability.Needs(s.Sys)); err != nil {
			want.GPU = false
			notice = CPUFallbackNotice(err.Error())
		}
	}
	if want.Split {
		plans = append(plans, s.plan(want, fastestKey))
	}
	if want.GPU && fastestKey.Kind().Traits().ReadsAllRows {
		plans = append(plans, s.plan(Mode{GPU: true}, fastestKey))
	}
	alone := s.cpuPlans(keys)
	frugal := slices.DeleteFunc(slices.Clone(alone), func(p ProvingPlan) bool { return !p.Frugal })
	if want.Frugal && !want.Split && len(frugal) > 0 {
		plans = ProvingPlans{dropDominated(frugal).Smallest()}
	} else {
		plans = append(plans, dropDominated(alone)...)
	}
	for i := range plans {
		plans[i].Notice = notice
	}
	return plans
}

// cpuPlans lists every mode with every key, the fastest first. Frugal mode slows a proof down more than any kind of key
// does, so the mode is the outer loop.
func (s Dimensions) cpuPlans(keys []KeyPlan) (plans ProvingPlans) {
	for _, m := range CPUModes() {
		for _, k := range keys {
			plans = append(plans, s.plan(m, k))
		}
	}
	return plans
}

// dropDominated omits each plan that is slower than another plan without needing less memory.
// all must be sorted with the fastest plan first.
func dropDominated(all ProvingPlans) ProvingPlans {
	plans := ProvingPlans{all[0]}
	for _, p := range all[1:] {
		if p.Footprint.Peak < plans.Smallest().Footprint.Peak {
			plans = append(plans, p)
		}
	}
	return plans
}

// keyPlans lists the keys that s.Keys permits, the fastest first. It is never empty.
func (s Dimensions) keyPlans() (keys []KeyPlan) {
	for kind := KeyOrdinary; kind&AnyKey != 0; kind <<= 1 {
		if s.Keys&kind == 0 {
			continue
		}
		// PlanKey returns an ordinary key instead of a kind that would save no memory.
		if k := PlanKey(s.Sys, kind); k.Kind() == kind {
			keys = append(keys, k)
		}
	}
	if keys == nil {
		return []KeyPlan{{Sys: s.Sys}} // an ordinary key
	}
	return keys
}

// plan predicts the memory of a process that proves in mode m with the key.
func (s Dimensions) plan(m Mode, key KeyPlan) ProvingPlan {
	s.Keys = key.Kind() // Predict for this kind alone.
	plan := ProvingPlan{Mode: m, Key: key.Kind(), KeyMemory: key.Memory(s.Workers)}
	// If there are no preprocessed values, or s.OtherBytes counts them and the building of the key, nothing is left to add.
	if s.KeySetupInOtherBytes || !s.Sys.HasPreprocessed() {
		plan.Footprint = s.Footprint(m)
		return plan
	}

	// Package footprint counts its own estimate for the key (FootprintShare), which may not suit this key. If it counts
	// 4 GB for a compact key that needs 1 GB, the correction is -3 GB, both to the footprint and to the key's share of it.
	correction := plan.KeyMemory.FootprintCorrection(plan.Key)
	plan.Footprint = s.correctedFootprint(m, correction)
	plan.KeyMemory.FootprintShare += correction

	// The process goes through three phases, and needs the memory of the largest. In each phase it holds
	// s.OtherBytes and the program itself, which takes LoadedBytes at first and ProcessBytes once its unused parts are freed.
	loadingValues := s.OtherBytes + footprint.LoadedBytes + definition.ValuesBytes(s.Sys)
	buildingKey := s.OtherBytes + footprint.ProcessBytes + plan.KeyMemory.Bytes() + plan.KeyMemory.Building
	proving := plan.Footprint.Peak // s.OtherBytes, the program, the key and the proof's buffers
	plan.Footprint.Peak = max(loadingValues, buildingKey, proving)
	return plan
}
