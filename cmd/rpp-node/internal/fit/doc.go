// Package fit decides whether a proof of a user's own circuit is made in frugal mode, which takes
// less memory and more time. 'prove --circuit' and the engine of local mode both call it.
package fit
