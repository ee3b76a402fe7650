package exit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/process/rusage"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/gpu"
	"rpp-node/prover/key"
	"rpp-node/prover/lookup"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
	"rpp-node/store/keydir"
)

// Exit codes, for scripts.
const (
	OK       = 0
	Rejected = 1 // a proof or a check was rejected
	Usage    = 2 // usage, configuration, or an input file that is not one
	StartUp  = 3
	Runtime  = 4
)

func is(target error) func(error) bool {
	return func(err error) bool { return errors.Is(err, target) }
}

func as[T error](err error) bool {
	var target T
	return errors.As(err, &target)
}

// kinds gives every error its stable code and its exit code; the first that matches
// counts. Codes are never reused: messages may change, codes do not. The verifier's
// rejections have codes of their own, V001 and on, and so have the errors of a cluster,
// C101 and on (cluster/fault).
var kinds = []struct {
	code    string
	exit    int
	matches func(error) bool
}{
	{"E122-weakness", Rejected, as[*weakness.Error]}, // first, because it may wrap the error of the heights
	{"E101-constraint", Rejected, as[*air.ConstraintError]},
	{"E102-balance", Rejected, func(err error) bool { return as[*air.BalanceError](err) || as[*engine.BusError](err) }},
	{"E103-witness", Rejected, is(air.ErrWitness)},
	{"E104-key-mismatch", Rejected, is(key.ErrMismatch)},
	{"E105-key-heights", Rejected, is(key.ErrHeights)},
	{"E106-quotient-degree", Rejected, is(system.ErrQuotientDegree)},
	{"E107-multiplicity", Rejected, is(lookup.ErrMultiplicity)},
	{"E108-heights", Rejected, func(err error) bool { return errors.Is(err, system.ErrHeights) && errors.Is(err, ErrRejected) }},
	{"E109-public-values", Rejected, func(err error) bool { return errors.Is(err, system.ErrPublics) && errors.Is(err, ErrRejected) }},
	{"E110-proof-file", Rejected, is(container.ErrContainer)},
	{"E111-below-floor", Rejected, func(err error) bool {
		return as[*soundness.BelowFloorError](err) && errors.Is(err, ErrRejected)
	}},
	{"E112-bundle-file", Rejected, is(bundle.ErrFile)},
	{"E113-bundle-link", Rejected, is(bundle.ErrLink)},
	{"E114-wrong-result", Rejected, is(shard.ErrWrong)},
	{"E115-contradiction", Rejected, func(err error) bool {
		return errors.Is(err, stark.ErrContradiction) && !errors.Is(err, engine.ErrFault)
	}},
	{"E116-degree-hint", Rejected, is(engine.ErrTooFewChunks)},
	{"E120-target-missed", Rejected, is(ErrTargetMissed)},
	{"E121-findings", Rejected, is(ErrFindings)},
	{"E130-aggregate-file", Rejected, is(aggregate.ErrFile)},
	{"E131-aggregate-input", Rejected, is(aggregate.ErrInput)},
	{"E132-aggregate-set", Rejected, is(aggregate.ErrSet)},
	{"E133-aggregate-items", Rejected, is(aggregate.ErrItems)},
	{"E134-unseen-leaves", Rejected, is(aggregate.ErrUnseen)},
	{"E100-rejected", Rejected, is(ErrRejected)},
	{"E215-configuration", Usage, as[*config.Error]},
	{"E220-load-file", Usage, is(load.ErrFormat)},
	{"E221-simulation", Usage, is(load.ErrSimulation)},
	{"E301-start-up", StartUp, as[startUpError]},
	{"E216-no-identity", Usage, func(err error) bool {
		return errors.Is(err, datadir.ErrNotMember) || errors.Is(err, identity.ErrNotJoined)
	}},
	{"E237-hiding", Usage, is(system.ErrHiding)},
	{"E238-no-masks", Usage, is(stark.ErrNoMasks)},
	{"E239-seed-file", Usage, is(ErrSeedFile)},
	{"E201-below-floor", Usage, as[*soundness.BelowFloorError]},
	{"E202-parameter", Usage, as[*soundness.InputError]},
	{"E203-no-such-file", Usage, is(fs.ErrNotExist)},
	{"E204-no-such-circuit", Usage, is(circuit.ErrUnknown)},
	{"E205-circuit-file", Usage, is(interop.ErrFile)},
	{"E206-circuit", Usage, is(air.ErrCircuit)},
	{"E207-fri-parameters", Usage, is(fri.ErrParams)},
	{"E208-plan", Usage, is(shard.ErrPlan)},
	{"E209-verifying-key", Usage, is(key.ErrKey)},
	{"E210-proving-key", Usage, is(derive.ErrProving)},
	{"E211-seed", Usage, is(system.ErrSeed)},
	{"E212-heights", Usage, is(system.ErrHeights)},
	{"E213-public-values", Usage, is(system.ErrPublics)},
	{"E214-memory-limit", Usage, func(err error) bool {
		return as[*engine.MemoryError](err) || as[*memory.ExhaustedError](err)
	}},
	{"E217-no-gpu", Usage, is(gpu.ErrAbsent)},
	{"E230-definition-file", Usage, is(definition.ErrFile)},
	{"E231-too-large", Usage, is(definition.ErrTooLarge)},
	{"E232-files-mismatch", Usage, is(definition.ErrMismatch)},
	{"E233-protocol", Usage, is(system.ErrProtocol)},
	{"E234-periodic-columns", Usage, is(air.ErrPeriodic)},
	{"E235-transcript-start", Usage, is(challenger.ErrState)},
	{"E236-preprocessed-values", Usage, func(err error) bool {
		return errors.Is(err, engine.ErrNoValues) || errors.Is(err, engine.ErrCommitment)
	}},
	{"E200-usage", Usage, as[usageError]},
	{"E410-aggregate-program", Runtime, is(aggregate.ErrProgram)},
	{"E403-max-wait", Runtime, is(ErrMaxWait)},
	{"E402-interrupted", Runtime, is(context.Canceled)},
	{"E401-key-directory", Runtime, func(err error) bool {
		return errors.Is(err, keydir.ErrCorrupt) || errors.Is(err, keydir.ErrVersion) || errors.Is(err, keydir.ErrTooMany)
	}},
}

// faultExits is what the kind of a cluster's error comes to.
var faultExits = map[fault.Kind]int{
	fault.Invalid: Usage, fault.NotFound: Usage, fault.Unauthenticated: Usage, fault.Denied: Usage,
	fault.Rejected: Rejected,
	fault.Conflict: Runtime, fault.Exhausted: Runtime, fault.NoSpace: Runtime, fault.Unavailable: Runtime,
	fault.Corrupt: Runtime, fault.Internal: Runtime,
}

// faultExit is the exit code of a cluster's error. A witness that is none, and a spec that
// was set aside, were judged, whatever kind of answer says so.
func faultExit(f *fault.Error) int {
	if f.Code == fault.CodeWitness || f.Code == fault.CodeQuarantined {
		return Rejected
	}
	return faultExits[f.Kind]
}

// Classify returns an error's stable code and exit code.
func Classify(err error) (code string, exit int) {
	if replaced, ok := errors.AsType[statusError](err); ok {
		code, _ = Classify(replaced.error)
		return code, replaced.status
	}
	var rejection *verifier.Error
	if errors.As(err, &rejection) {
		return string(rejection.Code), Rejected
	}
	var judged *engine.Rejection
	if errors.As(err, &judged) {
		return string(judged.Code), Rejected
	}
	var f *fault.Error
	if errors.As(err, &f) && !as[*weakness.Error](err) { // A weakness that the command itself has found has one code.
		if as[startUpError](err) {
			return string(f.Code), StartUp
		}
		return string(f.Code), faultExit(f)
	}
	for _, k := range kinds {
		if k.matches(err) {
			return k.code, k.exit
		}
	}
	return "E400-runtime", Runtime
}

// Explain returns the message that is printed after an error's code.
func Explain(err error) string {
	text := err.Error()
	if weak, ok := errors.AsType[*weakness.Error](err); ok {
		return weak.Description() + "; " + weak.Advice("--accept-weakness "+string(weak.Name))
	}
	if code, _ := Classify(err); code == "E100-rejected" { // The code already says so.
		text = strings.TrimPrefix(text, ErrRejected.Error()+": ")
	}
	var f *fault.Error
	if errors.As(err, &f) {
		text = strings.Replace(text, string(f.Code)+": ", "", 1)
		if f.RetryAfter > 0 {
			text += fmt.Sprintf(" (Retry-After: %s)", f.RetryAfter)
		}
	}
	return text + rusage.LimitHint(err)
}
