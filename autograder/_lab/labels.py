"""The front end's text. It fills in the {placeholders} itself."""

from __future__ import annotations

from faultlab.i18n import N_, _

LABELS = {
    # The home screen
    "home": N_("Home"),
    "pitch": N_(
        "A hands-on Python course where you break distributed systems, see why they fail, and build ones that survive."
    ),
    "start": N_("Start the course"),
    "startHint": N_("Fix your first bug in ten minutes."),
    "continue": N_("Continue"),
    "caughtUp": N_("You're all caught up. There are no exercises left to do right now."),
    "chapters": N_("Chapters"),
    "tour": N_("Start here"),
    "tourQuestion": N_("How can a retry charge a customer twice, and how do you stop it?"),
    "reading": N_("Reading: {time}"),
    "exercise": N_("Exercise"),
    "inProgress": N_("In progress"),
    "notReleased": N_("Not released yet"),
    "due": N_("Due {time}"),
    "score": N_("{score} of {points}"),
    "courseTotal": N_("Course total: {score} of {points}"),
    "passMark": N_("All the exercises add up to this. Pass mark: {points}."),
    "coursePassed": N_("You've passed the course. Congratulations!"),
    "syllabus": N_("Syllabus"),
    "pages": N_("More pages"),
    "grading": N_("How grading works"),
    "troubleshooting": N_("Troubleshooting"),
    "glossary": N_("Glossary"),
    "reading-list": N_("Reading list"),
    "instructorTools": N_("Show Instructor Tools"),
    # Its picture
    "pictureShop": N_("Shop"),
    "pictureBank": N_("Payments"),
    "picturePay": N_("charge the card"),
    "pictureCharged": N_("Charged"),
    "pictureLost": N_("response lost"),
    "pictureRetry": N_("timeout, so retry"),
    "pictureTwice": N_("Charged again!"),
    "pictureSkipped": N_("Already paid"),
    "pictureBug": N_("One lost response, and the customer pays twice."),
    "pictureFixed": N_("With your fix, the customer pays only once."),
    # The button and its progress
    "grade": N_("Check and grade"),
    "submit": N_("Submit"),
    "saving": N_("Saving your notebook…"),
    "starting": N_("Starting the grader…"),
    "waiting": N_("Waiting for the gradebook, which is in use…"),
    "checking": N_("Running the checks…"),
    "recording": N_("Saving your grade…"),
    "submitting": N_("Submitting…"),
    "cancel": N_("Cancel"),
    "canceled": N_("Canceled. Your notebook is saved, and your grade hasn't changed."),
    "received": N_("Submission received on {time}: {files}"),
    "otherCopy": N_("This isn't your working copy of the exercise."),
    "openOwn": N_("Open my copy"),
    "adoptTitle": N_("Make this your working copy?"),
    "adoptBody": N_("Only your working copy is graded. If you already have one, it will move to work/kept/."),
    "adopt": N_("Use this notebook"),
    # The score
    "results": N_("Results"),
    "outOf": N_("out of {points}"),
    "intro": N_("Write some code, then click Check and grade. You can do that as often as you like."),
    "introClass": N_("Results appear here as you run the check cells. When you're ready, click Submit."),
    "estimate": N_("An estimate from the example cases. Click Check and grade to get your grade."),
    "estimateClass": N_("An estimate from the example cases. Your instructor's grading adds hidden cases."),
    "graded": N_("Graded {time}, including hidden cases."),
    "gradedInBrowser": N_("Graded in this browser {time}, including hidden cases."),
    "instructorsGrade": N_("Your instructor's grade"),
    "readFeedback": N_("Read the feedback"),
    "penalty": N_("This score includes a late penalty of {points}."),
    "editedSinceGrade": N_("You've made changes since this grade. Click Check and grade to update it."),
    "editedSinceSubmit": N_("Your latest changes aren't submitted yet."),
    "taskDone": N_("Nice work! You've finished “{title}.”"),
    "taskExamplesDone": N_("Nice work! “{title}” passes its example cases."),
    "nextTask": N_("Next: {title}"),
    "examplesDone": N_("Well done! Every required task passes its example cases."),
    "exerciseDone": N_("Well done! You've finished this exercise."),
    "fullCredit": N_("Well done! That's enough for full credit on this exercise."),
    "backHome": N_("See what's next"),
    # The tasks
    "done": N_("Done"),
    "failing": N_("Needs a fix"),
    "started": N_("In progress"),
    "untouched": N_("Not started"),
    "unchecked": N_("Not checked yet"),
    "edited": N_("Edited since the last grade"),
    "checksPassed": N_("Checks passed: {passed} of {n}"),
    "passed": N_("Passed: {n}"),
    "notRun": N_("Not checked yet: {n}"),
    "notAttempted": N_("Waiting for your code: {n}"),
    "notHere": N_("Can't run here: {n}"),
    "examplesPassed": N_("The example cases passed. Grading also runs hidden cases."),
    "toCode": N_("Go to my code"),
    "toRules": N_("Read the task"),
    "toFailure": N_("Show the failure"),
    # Written answers
    "written": N_("Written answer"),
    "notWritten": N_("Not written yet"),
    "gradeFirst": N_("Click Check and grade, then score it here."),
    "assessNow": N_("Ready for you to score"),
    "selfAssessed": N_("Self-assessed: {score} of {points}"),
    "toAnswer": N_("Go to my answer"),
    "rubricHint": N_("Give yourself the points for what your answer covers. They count toward your grade."),
    "rubricHintPractice": N_(
        "Give yourself the points for what your answer covers. They won't affect an instructor's grade."
    ),
    "modelAnswer": N_("Model answer"),
    "keepScore": N_("Confirm these points"),
    # Errors
    "retry": N_("Try again"),
    "cantOpen": N_("Couldn't open the notebook"),
    "unreachable": N_(
        "Can't reach the Jupyter server. Check that it's running and that you're logged in, then try again."
    ),
    "serverRestarted": N_(
        "The Jupyter server restarted before it finished. Your notebook is saved, so you can try again."
    ),
    "notSaved": N_("Your notebook wasn't saved, so nothing was submitted. Save it and try again."),
    "unsavedElsewhere": N_("This assignment has unsaved changes in another browser tab. Save them and submit again."),
    "kernelStopped": N_("Python stopped before the checks finished. Your code is still here, so you can try again."),
    "cellFailed": N_("Cell {n} failed: {error}"),
    "needsServer": N_("This exercise needs PostgreSQL, so it can't be graded in a browser."),
}


def translated() -> dict[str, str]:
    return {key: _(text) for key, text in LABELS.items()}
