package exit

import "errors"

//go:generate go run ../errorpage

// Codes returns every error code that this package defines, with its exit code.
func Codes() map[string]int {
	code, status := Classify(errors.New("an error of no known kind"))
	codes := map[string]int{code: status}
	for _, k := range kinds {
		codes[k.code] = k.exit
	}
	return codes
}
