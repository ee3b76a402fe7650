//width:any

package shard

import "errors"

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// ErrWrong means that a check contradicts a result of the accelerator. The accelerator's earlier results
// cannot be trusted either, so the proof ends.
var ErrWrong = errors.New("the GPU computed a wrong result")

// ErrDenominator means that a lookup message equals the random challenge, so that its LogUp denominator is zero. That
// is as unlikely as guessing the challenge.
var ErrDenominator = errors.New("shard: a lookup denominator is zero")

// ErrStep is wrapped by the error for a step that is invalid for its job.
var ErrStep = errors.New("shard: invalid step")
