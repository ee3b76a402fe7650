//width:any

package shard

import "errors"

// ErrWrong says that an accelerator has given a result that the processor contradicts. Nothing that it has
// given before can be trusted, so the proof ends.
var ErrWrong = errors.New("the GPU computed a wrong result")

// ErrDenominator is a lookup message that met the challenge: as likely as guessing it.
var ErrDenominator = errors.New("shard: a lookup denominator is zero")

// ErrStep is wrapped by the error for a step that is none of its job.
var ErrStep = errors.New("shard: invalid step")
