package main

import (
	"fmt"
	"strings"
	"testing"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// refusal returns the reason for which a proof fails, or "".
func refusal(proof func()) (reason string) {
	defer func() {
		if r := recover(); r != nil {
			reason = fmt.Sprint(r)
		}
	}()
	proof()
	return ""
}

func TestProofRefusesMoreHeadroom(t *testing.T) {
	for name, p := range plan.Instances {
		widened := *p
		widened.Headroom *= 2
		got := refusal(newFloatKernel(asm.NewFile(asm.AVX512), name, &widened).rounds)
		if !strings.Contains(got, "input is within its bound") {
			t.Errorf("%s: the refusal is %q", name, got)
		}
	}
}

func TestProofRefusesInexactOperations(t *testing.T) {
	e := exact{asm.NewGraph(), plan.BabyBear, float64(plan.BabyBear.P()), newLiterals()}
	x := func(bound float64, fraction int) number {
		return number{e.Row("0(AX)"), size{bound: bound, fraction: fraction}}
	}
	for want, operation := range map[string]func(){
		"a sum is exact":               func() { e.plus(x(1<<45, 0), 1.0/256, x(1, 0)) },
		"a multiple is exact":          func() { e.scaled(15, x(1<<50, 0)) },
		"a multiple of p - 1 is exact": func() { e.power(x(37*e.p, 0), e.nothing()) },
		"a quotient is rounded":        func() { e.times(x(1<<41, 0), e.factor(x(1<<41, 0)), e.nothing()) },
		"the factors are integers":     func() { e.coarse(x(1, 1), e.factor(x(1, 0))) },
		"a coarse product is exact":    func() { e.coarse(x(1<<40, 0), e.factor(x(1<<40, 0))) },
		"an integer is reduced":        func() { e.reduce(x(1, 1)) },
		"a fraction is removed":        func() { e.settle(x(1, 28)) },
	} {
		if got := refusal(operation); !strings.Contains(got, want) {
			t.Errorf("the refusal is %q, want %q", got, want)
		}
	}
}
