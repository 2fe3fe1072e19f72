// Package forgetest is the conformance suite for the port builds.Forge. The real poller watches one branch while the
// same scenes are played on each forge. scenes_test.go has the scenes, and stages_test.go plays them.
//
// GitHub and GitLab are played by test servers. For Gitea, `make forges` plays them on a real server with its real
// runner, and with RECORD=1 it keeps the answers in testdata. Without that server, those answers are replayed.
package forgetest
