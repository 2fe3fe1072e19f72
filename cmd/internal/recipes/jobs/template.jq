"\(.payload.job) failed with exit code \(.payload.exit). Log: tundish show \(.id)"
+ (first(.payload.log // "" | split("\n") | reverse[] | split("\r") | reverse[]
    | gsub("\\x1b(\\[[0-?]*[@-~]|[()].|\\][^\\x07\\x1b]*(\\x07|\\x1b.))|[\\x00-\\x08\\x0e-\\x1f]"; "")
    | select(test("\\S")) | " | \(.)") // "")
| gsub("\\s+"; " ")
