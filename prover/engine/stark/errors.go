//width:any

package stark

import "errors"

// ErrContradiction is wrapped by Prove's error for a witness that breaks the circuit.
// air.Circuit.Check says where it does.
var ErrContradiction = errors.New("stark: the proof contradicts the circuit")

// ErrResult is wrapped by Prove's error where a Runner has returned what is plainly false. Not
// every false result is noticed: whoever does not trust the participants verifies the proof.
var ErrResult = errors.New("stark: the result of a shard is wrong")

// ErrNoMasks refuses to prove a hiding circuit without a seed for its masks.
var ErrNoMasks = errors.New("stark: the circuit hides its witness, but there is no seed for the masks")
