.pull_request.head as $head | [$head.repo.full_name // "", $head.ref]
