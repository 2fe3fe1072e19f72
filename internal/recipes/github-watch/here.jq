[.repo, .branch]
