//width:any

package challenger

import "errors"

// ErrState is wrapped by the error for a State that the challenger cannot be in.
var ErrState = errors.New("challenger: invalid start of the transcript")

// ErrUnsolvable is the value with which Grind panics if the proof of work has no solution.
var ErrUnsolvable = errors.New("challenger: no field element solves the proof of work")

// ErrPuzzle refuses what no transcript of that hash gives, and a search outside the field.
var ErrPuzzle = errors.New("challenger: malformed puzzle")
