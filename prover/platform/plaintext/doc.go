// Package plaintext reads text files that users have saved, and quotes their content safely in
// messages. It accepts UTF-8, and UTF-16 with the byte-order mark that editors and shells write.
// Quoted text can neither control a terminal nor flood it.
//
// It is used wherever a user's text file is read: for witnesses, circuit files and configuration.
// All functions are pure and start no goroutines.
package plaintext
