// Package small generates witnesses for the small variants of every circuit family, which are
// quick to prove. circuittest.Fixture lists the samples.
//
// Only tests import this package. It starts no goroutines.
package small
