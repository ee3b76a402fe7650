// Package usercircuit reads the definition of a user's own circuit, whatever its field is. Each function passes the
// file to the instance of the prover that its format version names. See custom.Reader for the functions.
package usercircuit
